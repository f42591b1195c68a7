// The names with the most load in the last seconds, in bounded memory.
//
// This is the summary of Misra and Gries ("Finding repeated elements", 1982). It keeps every name
// that has more than one in kNamesMax of the load. Its counts are never too high, and are exact
// while there are no more names than that.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/clock.h"

namespace quorate::inspect {

enum class Use : std::uint8_t { read, write };

struct Load {
  std::uint64_t reads = 0;
  std::uint64_t writes = 0;
  std::uint64_t read_bytes = 0;
  std::uint64_t written_bytes = 0;

  Load& operator+=(const Load& other);
  [[nodiscard]] std::uint64_t weight() const;  // in bytes; see common/request_weight.h
};

// The load of one request. Only a write's request counts as written bytes.
[[nodiscard]] inline Load load_of(Use use, std::size_t request_bytes = 0,
                                  std::size_t response_bytes = 0) {
  if (use == Use::read) return {.reads = 1, .read_bytes = response_bytes};
  return {.writes = 1, .read_bytes = response_bytes, .written_bytes = request_bytes};
}

// Thread: main.
class Busiest {
 public:
  static constexpr std::size_t kNamesMax = 256;
  static constexpr std::size_t kNameBytesMax = 128;  // longer names are cut
  // The rates are those of the current period and the one before.
  static constexpr std::chrono::seconds kPeriod{3};

  struct Rate {
    std::string name;
    double reads_per_second = 0;
    double writes_per_second = 0;
    double read_bytes_per_second = 0;
    double written_bytes_per_second = 0;
  };

  explicit Busiest(Clock::Steady now) : previous_{now, {}}, current_{now, {}} {}

  void add(std::string_view name, const Load& load, Clock::Steady now);
  // At most `limit` names, the busiest first.
  [[nodiscard]] std::vector<Rate> rates(std::size_t limit, Clock::Steady now);

 private:
  struct Counts {
    Load load;
    std::uint64_t weight = 0;  // of the load, less what newcomers to a full summary have taken
  };
  struct Period {
    Clock::Steady begun;
    std::map<std::string, Counts, std::less<>> names;
  };

  void advance(Clock::Steady now);

  Period previous_;
  Period current_;
};

// The prefix under which a key's requests count: its folder, at most two levels deep. A slash at
// the beginning is not a level. "/registry/pods/a/b" gives "/registry/pods/", "app/port" gives
// "app/", and a key without a folder stands for itself.
[[nodiscard]] std::string_view counted_prefix(std::string_view key);

}  // namespace quorate::inspect
