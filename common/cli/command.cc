#include "common/cli/command.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "common/cli/respell.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"

namespace quorate::cli {
namespace {

std::string invalid_value(Syntax syntax, const Flag& flag, const Marked& use, const Error& error) {
  if (syntax == Syntax::pflag) {
    return fmt::format("invalid argument {} for \"{}--{}\" flag: {}", go_quoted(use.value),
                       flag.alias.empty() ? "" : '-' + flag.alias + ", ", flag.name, error.message);
  }
  return fmt::format("invalid {}value {} for {}-{}: {}", flag.is_bool() ? "boolean " : "",
                     go_quoted(use.value), flag.is_bool() ? "" : "flag ", use.name, error.message);
}

}  // namespace

struct Command::App : CLI::App {
  // The way to a flag's variable. CLI::Option holds the rest of a Flag.
  struct Access {
    decltype(Flag::set) set;
    decltype(Flag::text) text;
  };

  explicit App(Command& command)
      : CLI::App{command.about_.summary,
                 command.about_.use.substr(0, command.about_.use.find(' '))},
        owner{command} {}

  [[nodiscard]] Flag flag(const CLI::Option& option) const {
    const Words& names = option.get_lnames();
    const Words& letters = option.get_snames();
    return {.name = names[0],
            .alias = names.size() > 1  ? names[1]
                     : letters.empty() ? ""
                                       : letters[0],
            .type = option.get_type_name(),
            .help = option.get_description(),
            .default_text = option.get_default_str(),
            .group = option.get_group(),
            .set = std::ref(access.at(names[0]).set),
            .text = std::ref(access.at(names[0]).text),
            .was_given = option.count() > 0};
  }

  Command& owner;
  std::map<std::string, Access> access;  // by the flag's name
};

Command::Command(About about, Syntax syntax)
    : about_{std::move(about)}, syntax_{syntax}, app_{std::make_shared<App>(*this)} {
  app_->allow_extras()->fallthrough(syntax == Syntax::pflag);
  app_->set_help_flag();  // CLI11's own would take --help=false for a request
  const auto set_help = [this](std::string_view text) -> Status {
    const auto value = parse_go_bool(text);
    wants_help_ = value && *value;
    if (value) return {};
    if (syntax_ == Syntax::flag) return Error{Code::invalid_argument, "parse error"};
    return strconv_error("ParseBool", text, value.error());
  };
  add_flag({.name = "help,h", .group = "", .set = set_help});
}

Command::~Command() = default;

const std::string& Command::name() const {
  return app_->get_name();
}

std::string Command::path() const {
  return parent() == nullptr ? name() : parent()->path() + ' ' + name();
}

Command* Command::parent() const {
  auto* above = static_cast<App*>(app_->get_parent());
  return above == nullptr ? nullptr : &above->owner;
}

std::vector<Command*> Command::children() const {
  std::vector<Command*> commands;
  for (CLI::App* below : app_->get_subcommands([](CLI::App*) { return true; })) {
    commands.push_back(&static_cast<App*>(below)->owner);
  }
  return commands;
}

void Command::add(std::unique_ptr<Command> child) {
  app_->add_subcommand(child->app_);
  owned_.push_back(std::move(child));
}

void Command::add_flag(Flag flag) {
  const Words names = split_commas(flag.name);
  std::string forms = "--" + names[0];
  if (names.size() > 1) flag.alias = trimmed(names[1]);
  if (!flag.alias.empty()) forms += (flag.alias.size() == 1 ? ",-" : ",--") + flag.alias;
  app_->access[names[0]] = {std::move(flag.set), std::move(flag.text)};
  const auto on_use = [this, name = "--" + names[0]](const CLI::results_t& results) {
    const Flag used = *find_flag(name);
    const Marked use = unmark(results.back());
    const Status done = used.set(use.value);
    if (!done) throw CLI::ValidationError{invalid_value(syntax_, used, use, done.error())};
    return true;
  };
  app_->add_option(forms, CLI::callback_t{on_use}, flag.help)
      ->expected(flag.is_bool() ? 0 : 1)
      ->trigger_on_parse()
      ->type_name(flag.type)
      ->default_str(flag.default_text)
      ->group(flag.group);
}

std::vector<Flag> Command::own_flags() const {
  std::vector<Flag> flags;
  for (const CLI::Option* option : app_->get_options()) {
    if (!option->get_group().empty()) flags.push_back(app_->flag(*option));
  }
  return flags;
}

std::vector<Flag> Command::all_flags() const {
  std::vector<Flag> flags = own_flags();
  if (app_->get_fallthrough() && parent() != nullptr) {
    for (Flag& flag : parent()->all_flags()) {
      if (!app_->access.contains(flag.name)) flags.push_back(std::move(flag));
    }
  }
  std::ranges::sort(flags, {}, &Flag::name);
  return flags;
}

std::optional<Flag> Command::find_flag(const std::string& form) const {
  if (const CLI::Option* option = app_->get_option_no_throw(form)) return app_->flag(*option);
  return app_->get_fallthrough() && parent() != nullptr ? parent()->find_flag(form) : std::nullopt;
}

Result<ParsedWords> Command::parse(const Words& words) {
  const Respelled line = respell(*this, words);
  wants_help_ = false;
  CLI::App& top = *root().app_;
  try {
    top.parse(Words{line.words.rbegin(), line.words.rend()});  // CLI11 reads from the back
  } catch (const CLI::ParseError& error) {
    return Error{Code::invalid_argument, error.what()};
  }
  if (!line.error.empty()) return Error{Code::invalid_argument, line.error};
  ParsedWords parsed{{}, line.separator, wants_help_};
  for (const std::string& word : top.remaining(true)) {
    parsed.positionals.push_back(unmark(word).value);
  }
  return parsed;
}

Error strconv_error(std::string_view function, std::string_view text, const Error& why) {
  return {Code::invalid_argument,
          fmt::format("strconv.{}: parsing {}: {}", function, go_quoted(text), why.message)};
}

std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (const char letter : a) {
    std::size_t diagonal = row[0]++;
    for (std::size_t j = 1; j < row.size(); ++j) {
      const std::size_t replaced = diagonal + (letter == b[j - 1] ? 0 : 1);
      diagonal = std::exchange(row[j], std::min({replaced, row[j] + 1, row[j - 1] + 1}));
    }
  }
  return row.back();
}

}  // namespace quorate::cli
