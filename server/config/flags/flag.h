// One row for each setting: its flag, its place in the configuration file, what it means and where
// its value goes. Command line, environment, file and help all read this table (flags.cc).
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "server/config/config.h"

namespace quorate::config {

// ---- Where a value goes and how its text is read. All point into the Config being filled.

struct StringList {  // "b,a": in that order
  std::vector<std::string>* to;
};
struct StringSet {  // "b,a,b": sorted, without duplicates
  std::vector<std::string>* to;
};
struct Origins {  // URLs, or "*"
  std::vector<std::string>* to;
};
struct Choice {  // one of a few words
  std::string* to;
  std::vector<std::string_view> words;
};
struct Choices {    // several of a few words; the last one counts
  std::string* to;  // null: they are checked and forgotten
  std::vector<std::string_view> words;
};
struct Gate {  // a feature that once had a flag of its own
  FeatureGates* to;
  Feature feature;
};
struct Nowhere {  // accepted for old command lines, and ignored
  enum class Form { boolean, text } form;
};

using Target =
    std::variant<bool*, std::int64_t*, std::uint64_t*, std::uint32_t*, std::string*,
                 std::chrono::nanoseconds*,   // "1m30s"; in files a number of nanoseconds
                 std::chrono::milliseconds*,  // a number
                 std::vector<Url>*,           // sorted, without duplicates
                 StringList, StringSet, Origins, Choice, Choices, FeatureGates*, Gate, Nowhere>;

enum class Group {
  member,
  cluster,
  discovery,
  limits,
  storage,
  security,
  auth,
  monitoring,
  logging,
  unsafe,
  no_effect,  // the help also lists here the flags of other groups that kNoEffect names
  old
};

// The heading of each Group in the help. Group::old has none.
inline constexpr std::array<std::string_view, 11> kHeadings{"Member",
                                                            "Cluster",
                                                            "Discovery",
                                                            "Limits for clients",
                                                            "Storage and history",
                                                            "Security",
                                                            "Users",
                                                            "Interfaces and monitoring",
                                                            "Logging",

                                                            "Unsafe: these can lose data",
                                                            "Flags without effect"};

struct ServerFlag {
  std::string name;
  Target target;
  std::string help;  // empty for an obsolete flag, which the help does not describe
  Group group;
  // The spelling of older etcd releases ("experimental-.."); setting both is refused.
  std::string old_name{};
  // In the configuration file: "" = under its name, kNotInFile, or a path "map/key".
  std::string file_key{};
};

inline constexpr std::string_view kNotInFile = "-";
// In place of a name: the setting exists in the configuration file alone.
inline constexpr std::string_view kOnlyInFile = "";

// Builds the flag table for `config`, whose current values are the defaults. Requires: `config`
// outlives the table.
[[nodiscard]] std::vector<ServerFlag> flag_table(Config& config);

// True if "-b" alone means "-b=true".
[[nodiscard]] bool is_boolean(const Target& target);

// Reads `text` into the target. The error has etcd's words, then the accepted forms:
// "parse error; write true or false".
Status assign(const Target& target, std::string_view text);

inline constexpr std::string_view kDurationForms =
    "a number with the unit ms, s, m, h or d, such as 90s or 1h30m";

// Strips the carriage return that Windows files leave after a value, and the line feed that YAML's
// block scalars leave.
[[nodiscard]] std::string_view without_line_end(std::string_view text);

// The present value, in the form assign() takes.
[[nodiscard]] std::string text_of(const Target& target);

}  // namespace quorate::config
