// `ls` and `tree`
#include <functional>
#include <limits>
#include <ostream>
#include <utility>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/browse/browse_command.h"
#include "ctl/browse/commands.h"
#include "ctl/browse/tree_drawing.h"
#include "ctl/shell/text/text.h"

namespace quorate::ctl::browse {
namespace {

// Prints entries as lines or as JSON. The columns have fixed widths, so no line waits for another.
class EntryPrinter {
 public:
  EntryPrinter(const Run& run, Content content)
      : run_{run}, is_long_{content == Content::details}, json_{"entries", run.context.out()} {}

  // `opening` runs before the first entry is printed, when the listing's revision is known.
  void begin_with(std::function<Status()> opening) { opening_ = std::move(opening); }
  Status begin() { return opening_ ? std::exchange(opening_, nullptr)() : Status{}; }

  Status print(const Entry& entry) { return print(entry, run_.style.key(entry.key)); }

  Status print(const Entry& entry, const std::string& line) {
    if (Status begun = begin(); !begun) return begun;
    std::int64_t seconds = 0;
    if (is_long_ && entry.lease != 0) {
      const auto left = run_.source().seconds_left(entry.lease);
      if (!left) return left.error();
      seconds = *left;
    }
    if (run_.style.is_json) {
      print_json(entry, seconds);
    } else if (is_long_) {
      print_columns(entry, seconds, line);
    } else {
      run_.context.out() << line << '\n';
    }
    ++(entry.is_folder ? folders_ : keys_);
    // The reader of a pipe has had enough, or main() reports why the output fails.
    if (!run_.context.out()) return Error{Code::cancelled, ""};
    return {};
  }

  void end(std::int64_t revision) {
    if (run_.style.is_json) json_.end(json::Object{}.add_unless_empty("revision", revision));
  }

  [[nodiscard]] std::int64_t folders() const { return folders_; }
  [[nodiscard]] std::int64_t keys() const { return keys_; }
  [[nodiscard]] bool is_long() const { return is_long_; }
  [[nodiscard]] bool is_empty() const { return folders_ + keys_ == 0; }

 private:
  void print_columns(const Entry& entry, std::int64_t seconds, const std::string& line) {
    const auto row = [&](std::string_view size, std::string_view revision, std::string_view ttl,
                         std::string_view time, std::string_view key) {
      run_.context.out() << fmt::format("{:>12} {:>10} {:>10}  {:<25}  {}\n", size, revision, ttl,
                                        time, key);
    };
    if (is_empty()) row("SIZE", "REVISION", "TTL", "CHANGED", "KEY");
    if (entry.is_folder) {
      row(entry.keys == 0 ? "-" : counted(entry.keys, "key"), "-", "-", "-", line);
      return;
    }
    const std::string left = seconds < 0 ? "expired" : go_duration(std::chrono::seconds{seconds});
    row(size_text(static_cast<std::uint64_t>(entry.size)), std::to_string(entry.mod_revision),
        entry.lease == 0 ? "-" : left, time_text(entry.mod_time), line);
  }

  void print_json(const Entry& entry, std::int64_t seconds) {
    json::Object out = shown_object();
    out.add_bytes("key", entry.key).add_unless_empty("folder", entry.is_folder);
    if (is_long_ && entry.is_folder) {
      out.add_unless_empty("keys", entry.keys);
    } else if (is_long_) {
      out.add("size", entry.size).add_unless_empty("mod_revision", entry.mod_revision);
      out.add("mod_time", time_json(entry.mod_time));
      add_lease(entry.lease, out);
      if (entry.lease != 0) out.add("ttl", seconds);
    }
    json_.add(out);
  }

  const Run& run_;
  const bool is_long_;
  JsonList json_;
  std::function<Status()> opening_;
  std::int64_t folders_ = 0;
  std::int64_t keys_ = 0;
};

// True if the user has typed "app" and there is a folder "app/". The read has a view of its own:
// Quorate skips folders fastest at the newest revision, so the listing must not begin at this one.
Result<bool> names_folder(View view, const std::string& typed) {
  if (typed.empty() || typed.ends_with('/') || has_wildcard(typed)) return false;
  return has_keys(view, typed + '/');
}

// Prints the key "app" that stands beside the folder "app/", if there is one.
Status print_namesake(View& view, const std::string& key, EntryPrinter& printer) {
  const auto found = view.source.get(key, view.revision);
  if (!found && found.error().code != Code::permission_denied) return found.error();
  if (!found || found->kvs().empty()) return {};
  Entry entry = entry_of(found->kvs(0));
  if (printer.is_long()) {
    const auto time = view.source.mod_time(key, entry.mod_revision);
    if (!time) return time.error();
    entry.mod_time = *time;
  }
  return printer.print(entry);
}

Status print_walk(View& view, const Selection& selection, Content content, EntryPrinter& printer) {
  Walk walk{view, selection, content};
  for (;;) {
    const auto entry = walk.next();
    if (!entry) return entry.error();
    if (!*entry) return {};
    if (const Status printed = printer.print(**entry); !printed) return printed;
  }
}

class ListCommand : public BrowseCommand {
 public:
  explicit ListCommand(About about) : BrowseCommand{std::move(about)} {
    flags().add("long,l", is_long_,
                "also show each key's size, revision, TTL and modification time");
    flags().add("rev", revision_, "list the keys as they were at this revision");
    add_backup_flags();
  }

 protected:
  [[nodiscard]] std::string mistake(const std::vector<std::string>& args) const override {
    if (args.size() > 1) {
      return name() + " takes one prefix or pattern. Put a pattern in quotes, so that the shell " +
             "does not expand it";
    }
    return revision_ < 0 ? "--rev must not be negative" : time_.mistake();
  }
  [[nodiscard]] Content content() const { return is_long_ ? Content::details : Content::names; }

 private:
  virtual Status list(const Run& run, View& view, const std::string& typed, const Pattern& pattern,
                      EntryPrinter& printer) = 0;

  [[nodiscard]] std::vector<v3::TimeFlag*> time_flags() override { return {&time_}; }

  Status browse(const Run& run, const std::vector<std::string>& args) final {
    const std::string typed = args.empty() ? "" : args[0];
    const Scope scope{has_wildcard(typed) ? Pattern{typed}.prefix() : typed};
    const auto revision = run.source().select(scope, time_, revision_);
    if (!revision) return revision.error();
    View view{run.source(), *revision, &run.source()};
    EntryPrinter printer{run, content()};
    const auto is_folder = names_folder(view, typed);
    if (!is_folder) return is_folder.error();
    if (*is_folder) printer.begin_with([&] { return print_namesake(view, typed, printer); });
    const Pattern pattern = has_wildcard(typed)
                                ? Pattern{typed}
                                : Pattern::beginning_with(*is_folder ? typed + '/' : typed);
    Status listed = list(run, view, typed, pattern, printer);
    if (listed) listed = printer.begin();
    if (!listed && listed.error().code == Code::permission_denied) {
      return Error{Code::permission_denied,
                   listed.error().message + ". Name a prefix whose keys you may all read"};
    }
    if (!listed && listed.error().message.empty()) return {};
    if (!listed) return listed;
    // A script for etcdctl 3.3 expects v2, and must not take its tree for empty.
    const bool may_mean_v2 =
        printer.is_empty() && *revision == 0 && !has_backup() && !has_wildcard(typed);
    if (may_mean_v2 && has_v2_keys(run.context, run.store().client(), typed)) {
      return Error{Code::not_found,
                   fmt::format("only the v2 API has keys at {}. Set ETCDCTL_API=2, or run: {}",
                               go_quoted(typed.empty() ? "/" : typed),
                               run.command("--v2 ls", {typed.empty() ? "/" : typed}))};
    }
    printer.end(view.revision);
    run.source().warn_of_hidden_keys(pattern.prefix(), run.context.err());
    if (printer.is_empty()) run.report_empty(why_empty(run, view, typed));
    return {};
  }

  [[nodiscard]] std::string why_empty(const Run& run, View& view, const std::string& typed) const {
    if (typed.empty()) return "No keys found.";
    std::string text =
        (has_wildcard(typed) ? "No key matches " : "No key begins with ") + go_quoted(typed) + '.';
    const std::string other = typed[0] == '/' ? typed.substr(1) : '/' + typed;
    const std::string prefix = has_wildcard(other) ? Pattern{other}.prefix() : other;
    const auto has_other = has_keys(view, prefix);
    if (!has_other || !*has_other) {
      if (has_wildcard(typed)) return text;
      return text + " To look for deleted keys: " + run.command("log", {typed});
    }
    return fmt::format("{} Try it {} the leading slash: {}", text,
                       typed[0] == '/' ? "without" : "with", run.command(name(), {other}));
  }

  bool is_long_ = false;
  std::int64_t revision_ = 0;
  v3::TimeFlag time_{flags(), "time", "rev", "list the keys as they were at this time"};
};

class Ls final : public ListCommand {
 public:
  Ls()
      : ListCommand{{.use = "ls [options] [prefix]",
                     .summary = "List one level of keys, as files and folders",
                     .description =
                         "Lists the keys and folders in a folder. A slash ends the name of a "
                         "folder. If [prefix] names\nno folder, lists the names that begin with "
                         "it. In a pattern, * stands for any characters of\none name, ? for one "
                         "character, and ** for any number of names.",
                     .examples = "  quoratectl ls\n"
                                 "  quoratectl ls -l app\n"
                                 "  quoratectl ls 'app/*/port'\n"
                                 "  quoratectl ls '**/*.json'",
                     .group = Group::key_value,
                     .arguments = {cli::Argument::key}}} {}

 private:
  Status list(const Run&, View& view, const std::string& typed, const Pattern& pattern,
              EntryPrinter& printer) override {
    Walk walk{view, {pattern, 0}, content()};
    for (;;) {
      const auto entry = walk.next();
      if (!entry) return entry.error();
      if (!*entry) return {};
      // A leading slash names no folder: the top level shows "/registry/", not "/".
      Status printed = typed.empty() && (*entry)->key == "/"
                           ? print_walk(view, {Pattern{"/"}, 0}, content(), printer)
                           : printer.print(**entry);
      if (!printed) return printed;
    }
  }
};

class KeyTree final : public ListCommand {
 public:
  KeyTree()
      : ListCommand{{.use = "tree [options] [prefix]",
                     .summary = "Show keys as a tree of folders",
                     .description = "Shows what ls lists, and opens the folders. It takes the same "
                                    "prefixes and patterns.",
                     .examples = "  quoratectl tree\n"
                                 "  quoratectl tree -l app\n"
                                 "  quoratectl tree --depth 2 /registry\n"
                                 "  quoratectl tree 'app/*/port'",
                     .group = Group::key_value,
                     .arguments = {cli::Argument::key}}} {
    flags().add("depth,L", depth_, "show this many levels (0: all)");
  }

 private:
  [[nodiscard]] std::string mistake(const std::vector<std::string>& args) const override {
    return depth_ < 0 ? "--depth must not be negative" : ListCommand::mistake(args);
  }

  Status list(const Run& run, View& view, const std::string&, const Pattern& pattern,
              EntryPrinter& printer) override {
    const Selection selection{pattern, depth_ == 0 ? std::numeric_limits<std::size_t>::max()
                                                   : static_cast<std::size_t>(depth_ - 1)};
    if (run.style.is_json) return print_walk(view, selection, content(), printer);
    Entry top;
    top.key = tree_root(selection);
    top.is_folder = true;
    const auto print = [&](const Entry& entry, const std::string& line) -> Status {
      if (printer.folders() == 0) {
        Status printed = printer.print(top, top.key.empty() ? "." : run.style.key(top.key));
        if (!printed) return printed;
      }
      return printer.print(entry, line);
    };
    Status drawn = draw_tree(view, selection, content(), run.style, print);
    if (!drawn || printer.folders() == 0) return drawn;
    run.context.out() << '\n'
                      << counted(printer.folders() - 1, "folder") << ", "
                      << counted(printer.keys(), "key") << '\n';
    return {};
  }

  std::int64_t depth_ = 0;
};

}  // namespace

std::unique_ptr<Command> make_ls() {
  return std::make_unique<Ls>();
}

std::unique_ptr<Command> make_key_tree() {
  return std::make_unique<KeyTree>();
}

}  // namespace quorate::ctl::browse
