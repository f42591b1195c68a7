#include "ctl/contexts/commands.h"

#include <algorithm>
#include <ostream>

#include "common/text/go_text.h"
#include "common/text/shell_word.h"
#include "common/text/typed_path.h"
#include "ctl/contexts/context_file.h"
#include "ctl/shell/environment.h"
#include "ctl/shell/help.h"

namespace quorate::ctl::contexts {
namespace {

using Args = std::vector<std::string>;

Flag global_flag(const Command& command, const std::string& name) {
  return *command.find_flag("--" + name);
}

std::string as_flags(const Settings& settings) {
  std::string text;
  for (const Setting& setting : all_settings()) {
    const auto found = settings.find(setting.name);
    if (found == settings.end()) continue;
    text += (text.empty() ? "--" : " --") + found->first + '=' + shell_word(found->second);
  }
  return text;
}

class Save final : public Command {
 public:
  Save()
      : Command{
            {.use = "save <context>",
             .summary = "Save the connection flags of this command line under a name",
             .description =
                 "Saves the endpoints, TLS files, user name, timeouts and other connection flags\n"
                 "of this command line, but never a password or token. Of --password-file, it "
                 "saves\n"
                 "the path. It replaces a context of the same name. With --context, it starts\n"
                 "from that context's settings.",
             .examples = "  quoratectl context save prod --endpoints=https://db1:2379 "
                         "--cacert=ca.crt --user=ann\n"
                         "  quoratectl context save prod --context=prod --command-timeout=30s",
             .group = Group::none,
             .arguments = {cli::Argument::context}}} {}

  Outcome<> run(Invocation& invocation, const Args& args) override {
    if (args.size() != 1) return bad_args("context save takes one name, and the flags to save");
    if (auto checked = check_name(args[0]); !checked) return checked;
    auto settings = given_settings(invocation);
    if (!settings) return settings.error();
    const Flag base = global_flag(*this, "context");
    if (settings->empty() && !base.was_given) {
      return bad_args("context save needs a connection flag, such as --endpoints");
    }
    std::string report;
    Settings dropped;
    auto saved = ContextFile::change(invocation, [&](ContextFile& file) -> Outcome<> {
      if (base.was_given) {
        auto more = file.settings(base.text());
        if (!more) return more.error();
        if (settings->contains("endpoints")) more->erase("discovery-srv");
        if (settings->contains("discovery-srv")) more->erase("endpoints");
        if (settings->contains("user") && more->contains("user")) more->erase("password-file");
        settings->merge(*more);
      } else if (auto old = file.settings(args[0])) {
        dropped = std::move(*old);
        std::erase_if(dropped, [&](const auto& each) { return settings->contains(each.first); });
      }
      report = (file.has_saved(args[0]) ? " replaced in " : " saved in ") + file.path();
      file.save(args[0], *settings);
      return {};
    });
    if (!saved) return saved;
    warn_of_omissions(*settings, invocation);
    if (!dropped.empty()) {  // without its endpoints, the name leads to another cluster
      invocation.err << "Warning: the context has lost " << as_flags(dropped)
                     << ". To change only some settings, add --context=" << shell_word(args[0])
                     << ".\n";
    }
    invocation.out << "Context " << args[0] << report << '\n';
    return {};
  }

 private:
  Outcome<Settings> given_settings(const Invocation& invocation) const {
    Settings settings;
    for (const Setting& setting : all_settings()) {
      const Flag flag = global_flag(*this, setting.name);
      if (!flag.was_given) continue;
      std::string typed = flag.text();
      if (flag.type == "strings") typed = typed.substr(1, typed.size() - 2);  // "[a,b]"
      if (flag.name == "user" && global_flag(*this, "password").text().empty()) {
        typed = typed.substr(0, typed.find(':'));
      }
      const auto value = stored_value(setting, typed, {}, invocation.variable("HOME"));
      if (!value) return bad_args("--" + flag.name + ' ' + value.error().message);
      settings[flag.name] = *value;
    }
    return settings;
  }

  void warn_of_omissions(const Settings& settings, const Invocation& invocation) const {
    std::ostream& err = invocation.err;
    for (const Flag& flag : all_flags()) {
      if (!flag.was_given || flag.name == "context") continue;
      if (flag.name == "password" || (flag.name == "user" && flag.text() != settings.at("user"))) {
        err << "Warning: the password is not saved. Commands ask for it, or read "
               "ETCDCTL_PASSWORD. A context can hold --password-file.\n";
      } else if (!settings.contains(flag.name)) {
        err << "Warning: --" << flag.name << " is not saved.\n";
      }
    }
    for (const Setting& setting : all_settings()) {
      const auto saved = settings.find(setting.name);
      if (saved == settings.end()) {
        const std::string variable = variable_name(setting.name);
        if (invocation.variable(variable).empty()) continue;
        err << "Warning: " << variable << " is not saved. Give --" << setting.name << ".\n";
      } else if (setting.kind == Setting::Kind::path && !path_exists(saved->second)) {
        err << "Warning: cannot find the file " << go_quoted(saved->second) << ".\n";
      }
    }
  }
};

class List final : public Command {
 public:
  List()
      : Command{{.use = "ls",
                 .summary = "List the contexts and their settings",
                 .description = "Lists each context with the flags that it stands for. Fails if a "
                                "context has an error.",
                 .examples = "  quoratectl context ls",
                 .group = Group::none}} {}

  Outcome<> run(Invocation& invocation, const Args& args) override {
    if (!args.empty()) return bad_args("context ls takes no arguments");
    if (global_flag(*this, "write-out").text() != "simple") {
      return Failure{kExitBadFeature, "context ls supports only the output format simple"};
    }
    const auto file = ContextFile::read(invocation);
    if (!file) return file.error();
    Columns lines;
    std::string errors;
    for (const std::string& name : file->names()) {
      const auto settings = file->settings(name);
      lines.emplace_back(name, settings ? as_flags(*settings) : "(unusable)");
      if (!settings) errors += "Error: " + settings.error().text + '\n';
    }
    invocation.out << aligned(lines, 2);
    if (errors.empty()) return {};
    return Failure{kExitError, {}, errors};
  }
};

class Remove final : public Command {
 public:
  Remove()
      : Command{{.use = "rm <context>",
                 .summary = "Remove a context",
                 .description = "Removes a saved context. Its certificates and keys stay.",
                 .examples = "  quoratectl context rm prod",
                 .group = Group::none,
                 .arguments = {cli::Argument::context}}} {}

  Outcome<> run(Invocation& invocation, const Args& args) override {
    if (args.size() != 1) return bad_args("context rm takes one name");
    auto removed =
        ContextFile::change(invocation, [&](ContextFile& file) { return file.remove(args[0]); });
    if (removed) invocation.out << "Context " << args[0] << " removed\n";
    return removed;
  }
};

}  // namespace

std::unique_ptr<Command> make_context() {
  auto group = std::make_unique<CommandGroup>(About{
      .use = "context <subcommand>",
      .summary = "Save connection flags under a name",
      .description =
          "A context is a named set of connection flags. --context NAME or QUORATECTL_CONTEXT\n"
          "selects a context, for v3 or v2. There is no default context. A flag overrides the\n"
          "context's setting. The built-in context `kubeadm` uses kubeadm's certificates.\n\n"
          "You may edit the file contexts.ini in $XDG_CONFIG_HOME/quorate, or by default in\n"
          "~/.config/quorate. It has a [NAME] line for each context, then lines such as\n"
          "`user = ann`.",
      .examples = "  quoratectl context save prod --endpoints=https://db1:2379 --cacert=ca.crt\n"
                  "  quoratectl --context=prod get app/ --prefix\n"
                  "  sudo quoratectl --context=kubeadm status",
      .group = Group::utility});
  group->add(std::make_unique<Save>());
  group->add(std::make_unique<List>());
  group->add(std::make_unique<Remove>());
  return group;
}

}  // namespace quorate::ctl::contexts
