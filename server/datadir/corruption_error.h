// The exception for data that a disk or a program has changed. Only a fresh copy helps against it.
// Whatever the operator can put right in place is another exception: a permission, a full disk, a
// wrong flag, a newer format, the files of another member.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

namespace quorate::datadir {

class CorruptionError : public std::runtime_error {
 public:
  enum class Effect : std::uint8_t {
    fatal,     // the member cannot run
    bearable,  // the member can go on voting, and serving the rest of its data
  };
  enum class Evidence : std::uint8_t {
    confirmed,
    // A row contradicts the index in memory. The files may be intact, so a repair verifies the
    // backend before it moves anything.
    unconfirmed,
  };
  // what() is `finding`, followed by `advice`.
  explicit CorruptionError(const std::string& finding, std::string_view advice = {},
                           Effect effect = Effect::fatal, Evidence evidence = Evidence::confirmed)
      : std::runtime_error{finding + std::string{advice}},
        finding_{finding},
        effect_{effect},
        evidence_{evidence} {}

  [[nodiscard]] const std::string& finding() const { return finding_; }
  [[nodiscard]] Effect effect() const { return effect_; }
  [[nodiscard]] Evidence evidence() const { return evidence_; }

 private:
  std::string finding_;
  Effect effect_;
  Evidence evidence_;
};

}  // namespace quorate::datadir
