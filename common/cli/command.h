// A command with its flags and subcommands: a CLI::App behind a plain interface. CLI11's header
// takes long to compile, so only command.cc includes it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace quorate::cli {

using Words = std::vector<std::string>;

// The Go library whose rules and error texts a command follows. In both, a value follows its flag
// after "=" or as the next word, a bool takes a value only after "=", and "--" ends the flags.
enum class Syntax : std::uint8_t {
  pflag,  // --name, -n, -nvalue, -abc; flags stand anywhere, and subcommands inherit them
  flag,   // -name is the same as --name; the first argument ends the flags
};

// A kind of argument that the shell completes, or that is prepared before its command runs.
enum class Argument : std::uint8_t { other, path, lease_id, key, member, context };

// A command's help texts. `use` begins with its name: "get [options] <key> [range_end]".
struct About {
  std::string use{};
  std::string summary{};              // one line
  std::string description{};          // for the command's own page
  std::string examples{};             // indented by two blanks
  std::string group{};                // the heading under which its parent's page lists it
  std::vector<Argument> arguments{};  // in their order; later ones are `other`

  [[nodiscard]] Argument argument(std::size_t index) const {
    return index < arguments.size() ? arguments[index] : Argument::other;
  }
};

struct Flag {
  std::string name{};
  std::string alias{};  // a letter or a second name
  std::string type{};   // shown in help: "string", "int", ...; empty for a bool
  std::string help{};
  std::string default_text{};                     // shown in help
  std::string group = "Flags";                    // its heading in help; empty hides the flag
  std::function<Status(std::string_view)> set{};  // called for each use, from left to right
  std::function<std::string()> text{};            // the current value
  bool was_given = false;                         // on the command line

  [[nodiscard]] bool is_bool() const { return type.empty(); }
};

struct ParsedWords {
  Words positionals;
  std::optional<std::size_t> separator;  // the number of positionals before "--", if present
  bool wants_help = false;               // -h or --help, which every command has
};

class Command {
 public:
  explicit Command(About about = {}, Syntax syntax = Syntax::pflag);
  virtual ~Command();

  [[nodiscard]] const About& about() const { return about_; }
  [[nodiscard]] Syntax syntax() const { return syntax_; }
  [[nodiscard]] const std::string& name() const;
  [[nodiscard]] std::string path() const;  // "etcdctl member list"
  [[nodiscard]] Command* parent() const;
  [[nodiscard]] Command& root() { return parent() == nullptr ? *this : parent()->root(); }
  [[nodiscard]] std::vector<Command*> children() const;  // in the order in which they were added
  void add(std::unique_ptr<Command> child);

  // `flag.name` may carry the alias after a comma: "interactive,i".
  void add_flag(Flag flag);
  [[nodiscard]] std::vector<Flag> own_flags() const;  // not the hidden ones
  [[nodiscard]] std::vector<Flag> all_flags() const;  // own and inherited, sorted by name
  // Finds an own or inherited flag by one of its forms: "--write-out" or "-w".
  [[nodiscard]] std::optional<Flag> find_flag(const std::string& form) const;

  // Sets the flags among `words`, which follow the command's name. Reports the leftmost error.
  Result<ParsedWords> parse(const Words& words);
  // The name, without dashes, of the flag that the last parse() has refused as unknown, if any.
  [[nodiscard]] const std::string& unknown_flag() const { return unknown_flag_; }

 private:
  struct App;

  About about_;
  Syntax syntax_;
  bool wants_help_ = false;
  std::string unknown_flag_;
  std::shared_ptr<App> app_;  // shared with the parent's App
  std::vector<std::unique_ptr<Command>> owned_;
};

}  // namespace quorate::cli
