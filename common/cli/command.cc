#include "common/cli/command.h"

#include <algorithm>
#include <deque>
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

// CLI11's own look-up copies the name for each comparison, and a command makes hundreds.
bool has_form(const Flag& flag, std::string_view form) {
  if (!form.starts_with("--"))
    return form.size() == 2 && form[0] == '-' && form.substr(1) == flag.alias;
  form.remove_prefix(2);
  return form == flag.name || (form.size() > 1 && form == flag.alias);
}

}  // namespace

struct Command::App : CLI::App {
  // This constructor leaves out CLI11's --help, which would take --help=false for a request.
  App(Command& command, const std::string& use)
      : CLI::App{command.about_.summary, use.substr(0, use.find(' ')), nullptr}, owner{command} {}

  // Makes the options when they are first needed. A run needs those of a few commands only.
  App& with_options() {
    while (options.size() < flags.size()) {
      const Flag& flag = flags[options.size()];
      const auto on_use = [this, &flag](const CLI::results_t& results) {
        const Marked use = unmark(results.back());
        const Status done = flag.set(use.value);
        if (done) return true;
        throw CLI::ValidationError{invalid_value(owner.syntax_, flag, use, done.error())};
      };
      const char* dashes = flag.alias.empty() ? "" : flag.alias.size() == 1 ? ",-" : ",--";
      const CLI::Option* option =
          add_option("--" + flag.name + dashes + flag.alias, CLI::callback_t{on_use}, flag.help)
              ->expected(flag.is_bool() ? 0 : 1)
              ->trigger_on_parse()
              ->type_name(flag.type)
              ->default_str(flag.default_text)
              ->group(flag.group);
      options.push_back(option);
    }
    return *this;
  }

  [[nodiscard]] Flag flag_of(const CLI::Option& option) const {
    const Flag& declared = *std::ranges::find(flags, option.get_lnames()[0], &Flag::name);
    return {.name = declared.name,
            .alias = declared.alias,
            .type = option.get_type_name(),
            .help = option.get_description(),
            .default_text = option.get_default_str(),
            .group = option.get_group(),
            .set = std::ref(declared.set),
            .text = std::ref(declared.text),
            .was_given = option.count() > 0};
  }

  Command& owner;
  std::deque<Flag> flags;  // as declared; the options point to them
  // Only this command's. Newer releases of CLI11 also list and find those of the parent.
  std::vector<const CLI::Option*> options;
};

Command::Command(About about, Syntax syntax)
    : about_{std::move(about)}, syntax_{syntax}, app_{std::make_shared<App>(*this, about_.use)} {
  app_->allow_extras()->fallthrough(syntax == Syntax::pflag);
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
  flag.name = names[0];
  if (names.size() > 1) flag.alias = trimmed(names[1]);
  app_->flags.push_back(std::move(flag));
}

std::vector<Flag> Command::own_flags() const {
  std::vector<Flag> flags;
  for (const CLI::Option* option : app_->with_options().options) {
    if (!option->get_group().empty()) flags.push_back(app_->flag_of(*option));
  }
  return flags;
}

std::vector<Flag> Command::all_flags() const {
  std::vector<Flag> flags = own_flags();
  if (app_->get_fallthrough() && parent() != nullptr) {
    for (Flag& flag : parent()->all_flags()) {
      if (std::ranges::count(app_->flags, flag.name, &Flag::name) == 0)
        flags.push_back(std::move(flag));
    }
  }
  std::ranges::sort(flags, {}, &Flag::name);
  return flags;
}

std::optional<Flag> Command::find_flag(const std::string& form) const {
  for (std::size_t i = 0; const Flag& flag : app_->flags) {
    if (has_form(flag, form)) return app_->flag_of(*app_->with_options().options[i]);
    ++i;
  }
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
