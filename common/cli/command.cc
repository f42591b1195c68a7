#include "common/cli/command.h"

#include <algorithm>
#include <list>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "common/cli/respell.h"
#include "common/ensure.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/hidden_passwords.h"

namespace quorate::cli {
namespace {

std::string invalid_value(Syntax syntax, const Flag& flag, const Marked& use, const Error& error) {
  if (syntax == Syntax::pflag) {
    return fmt::format("invalid argument {} for \"{}--{}\" flag: {}", go_quoted(use.value),
                       flag.alias.empty() ? "" : '-' + flag.alias + ", ", flag.name, error.message);
  }
  return fmt::format("invalid {}value {} for {}-{}: {}", flag.is_bool() ? "boolean " : "",
                     go_quoted(without_url_password(use.value)), flag.is_bool() ? "" : "flag ",
                     use.name, error.message);
}

bool has_form(const Flag& flag, std::string_view form) {
  if (!form.starts_with("--"))
    return form.size() == 2 && form[0] == '-' && form.substr(1) == flag.alias;
  form.remove_prefix(2);
  return form == flag.name || (form.size() > 1 && form == flag.alias);
}

// This constructor leaves out CLI11's --help, which would take --help=false for a request.
struct Parser : CLI::App {
  Parser(const std::string& summary, const std::string& name) : CLI::App{summary, name, nullptr} {}
};

struct Declared {
  // A copy that shares the functions, because they may have state.
  [[nodiscard]] Flag current() const {
    return {.name = flag.name,
            .alias = flag.alias,
            .type = flag.type,
            .help = flag.help,
            .default_text = flag.default_text,
            .group = flag.group,
            .set = std::ref(flag.set),
            .text = std::ref(flag.text),
            .was_given = option != nullptr && option->count() > 0};
  }

  Flag flag;
  const CLI::Option* option = nullptr;
};

}  // namespace

// CLI11 learns only of the commands and flags that a line uses. Its objects for all of them would
// take much of the time of a short command.
struct Command::App {
  explicit App(Command& command)
      : owner{command}, name{command.about_.use.substr(0, command.about_.use.find(' '))} {}

  CLI::App& make_parser() {
    if (parser != nullptr) return *parser;
    parser = std::make_unique<Parser>(owner.about_.summary, name);
    parser->allow_extras()->fallthrough(owner.syntax_ == Syntax::pflag);
    if (parent != nullptr) {
      parent->app_->make_parser().add_subcommand(CLI::App_p{owner.app_, parser.get()});
    }
    return *parser;
  }

  // Requires: `form` names an own or inherited flag.
  void make_option(std::string_view form) {
    Declared* declared = find_own(form);
    if (declared == nullptr) return parent->app_->make_option(form);
    if (declared->option != nullptr) return;
    const Flag& flag = declared->flag;
    const auto on_use = [this, &flag](const CLI::results_t& results) {
      const Marked use = unmark(results.back());
      const Status done = flag.set(use.value);
      if (done) return true;
      throw CLI::ValidationError{invalid_value(owner.syntax_, flag, use, done.error())};
    };
    declared->option = make_parser()
                           .add_option("--" + flag.name, CLI::callback_t{on_use}, flag.help)
                           ->expected(flag.is_bool() ? 0 : 1)
                           ->trigger_on_parse();
  }

  Declared* find_own(std::string_view form) {
    for (Declared& each : flags) {
      if (has_form(each.flag, form)) return &each;
    }
    return nullptr;
  }

  [[nodiscard]] bool inherits_flags() const {
    return owner.syntax_ == Syntax::pflag && parent != nullptr;
  }

  Command& owner;
  std::string name;
  Command* parent = nullptr;
  std::list<Declared> flags;  // the options point to them
  std::unique_ptr<Parser> parser;
};

Command::Command(About about, Syntax syntax)
    : about_{std::move(about)}, syntax_{syntax}, app_{std::make_shared<App>(*this)} {
  const auto set_help = [this](std::string_view text) -> Status {
    const auto value = parse_go_bool(text);
    wants_help_ = value && *value;
    if (value) return {};
    return Error{Code::invalid_argument, "write true or false"};
  };
  add_flag({.name = "help,h", .group = "", .set = set_help});
}

Command::~Command() = default;

const std::string& Command::name() const {
  return app_->name;
}

std::string Command::path() const {
  return parent() == nullptr ? name() : parent()->path() + ' ' + name();
}

Command* Command::parent() const {
  return app_->parent;
}

std::vector<Command*> Command::children() const {
  std::vector<Command*> commands;
  commands.reserve(owned_.size());
  for (const auto& child : owned_) commands.push_back(child.get());
  return commands;
}

void Command::add(std::unique_ptr<Command> child) {
  child->app_->parent = this;
  owned_.push_back(std::move(child));
}

void Command::add_flag(Flag flag) {
  const Words names = split_commas(flag.name);
  flag.name = names[0];
  if (names.size() > 1) flag.alias = trimmed(names[1]);
  for (const Declared& each : app_->flags) {
    ENSURE(each.flag.name != flag.name && (flag.alias.empty() || each.flag.alias != flag.alias));
  }
  app_->flags.push_back({std::move(flag)});
}

std::vector<Flag> Command::own_flags() const {
  std::vector<Flag> flags;
  for (const Declared& each : app_->flags) {
    if (!each.flag.group.empty()) flags.push_back(each.current());
  }
  return flags;
}

std::vector<Flag> Command::all_flags() const {
  std::vector<Flag> flags = own_flags();
  if (app_->inherits_flags()) {
    for (Flag& flag : parent()->all_flags()) {
      if (app_->find_own("--" + flag.name) == nullptr) flags.push_back(std::move(flag));
    }
  }
  std::ranges::sort(flags, {}, &Flag::name);
  return flags;
}

std::optional<Flag> Command::find_flag(const std::string& form) const {
  if (const Declared* own = app_->find_own(form)) return own->current();
  return app_->inherits_flags() ? parent()->find_flag(form) : std::nullopt;
}

Result<ParsedWords> Command::parse(const Words& words) {
  const Respelled line = respell(*this, words);
  wants_help_ = false;
  unknown_flag_.clear();
  app_->make_parser();
  for (const std::string& word : line.words) {
    if (word.starts_with("--")) app_->make_option(word.substr(0, word.find('=')));
  }
  CLI::App& top = root().app_->make_parser();
  try {
    top.parse(Words{line.words.rbegin(), line.words.rend()});  // CLI11 reads from the back
  } catch (const CLI::ParseError& error) {
    return Error{Code::invalid_argument, error.what()};
  }
  unknown_flag_ = line.unknown_flag;
  if (!line.error.empty()) return Error{Code::invalid_argument, line.error};
  ParsedWords parsed{{}, line.separator, wants_help_};
  for (const std::string& word : top.remaining(true)) {
    parsed.positionals.push_back(unmark(word).value);
  }
  return parsed;
}

}  // namespace quorate::cli
