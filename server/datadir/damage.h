// The exception for data that a disk or a program has changed. Only a fresh copy helps against it.
// Whatever the operator can put right in place is another exception: a permission, a full disk, a
// wrong flag, a newer format, the files of another member.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

namespace quorate::datadir {

class Damage : public std::runtime_error {
 public:
  enum class Effect : std::uint8_t {
    fatal,     // the member cannot run
    bearable,  // the member can go on voting, and serving the rest of its data
  };
  // what() is `finding`, followed by `advice`.
  explicit Damage(const std::string& finding, std::string_view advice = {},
                  Effect effect = Effect::fatal)
      : std::runtime_error{finding + std::string{advice}}, finding_{finding}, effect_{effect} {}

  [[nodiscard]] const std::string& finding() const { return finding_; }
  [[nodiscard]] Effect effect() const { return effect_; }

 private:
  std::string finding_;
  Effect effect_;
};

}  // namespace quorate::datadir
