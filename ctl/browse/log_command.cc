#include <ostream>
#include <unistd.h>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "common/text/go_text.h"
#include "ctl/browse/browse_command.h"
#include "ctl/browse/commands.h"
#include "ctl/v3/client/time_flag.h"

namespace quorate::ctl::browse {
namespace {

// The changes to list. A change whose time is unknown passes the test of the times.
struct LogQuery {
  Span span;
  std::string user{};       // empty: all
  bool shows_user = false;  // in the table
};

class LogListing {
 public:
  LogListing(const Run& run, LogQuery query)
      : run_{run}, query_{std::move(query)}, json_{"changes", run.context.out()} {}

  Status list() {
    const auto coverage = run_.source().visit_changes(
        query_.span, [this](const Change& change, const Origin& origin) {
          print(change, origin);
          return goes_on();
        });
    if (!coverage) return coverage.error();
    end(*coverage);
    return {};
  }

  [[nodiscard]] bool has_unknown_times() const { return has_unknown_times_; }
  // The changes without a user's name that the filter by user has left out.
  [[nodiscard]] std::int64_t nameless() const { return nameless_; }

 private:
  // The output fails if the reader of a pipe has had enough.
  [[nodiscard]] bool goes_on() const { return !has_more_ && run_.context.out().good(); }

  [[nodiscard]] bool matches(const Origin& origin) {
    const std::chrono::sys_seconds time{std::chrono::seconds{origin.time}};
    const bool is_outside =
        time < query_.span.since.value_or(time) || time > query_.span.until.value_or(time);
    if (origin.time != 0 && is_outside) return false;
    if (query_.user.empty()) return true;
    if (origin.author == Origin::Author::unknown || origin.author == Origin::Author::no_auth)
      ++nameless_;
    return origin.author == Origin::Author::user && origin.user == query_.user;
  }

  void print(const Change& change, const Origin& origin) {
    if (has_more_ || !matches(origin)) return;
    if (query_.span.limit != 0 && printed_ == query_.span.limit) {
      has_more_ = true;
      return;
    }
    if (run_.style.is_json) {
      json::Object out = shown_object();
      out.add("revision", change.revision)
          .add("time", time_json(origin.time))
          .add("change", name_of(change.kind));
      out.add_unless_empty("deleted_after", origin.deleted_after);
      add_author(origin, out);
      json_.add(out.add_bytes("key", change.key));
    } else {
      if (printed_ == 0) print_row("REVISION", "TIME", "CHANGE", "USER", "KEY");
      const std::string first =
          origin.deleted_after == 0 ? "" : fmt::format("{}-", origin.deleted_after + 1);
      print_row(first + std::to_string(change.revision), time_text(origin.time),
                name_of(change.kind), author_word(origin), run_.style.key(change.key));
    }
    ++printed_;
    oldest_ = change.revision;
    if (origin.time == 0) has_unknown_times_ = true;
    if (origin.author == Origin::Author::user) has_users_ = true;
  }

  void print_row(std::string_view revision, std::string_view time, std::string_view change,
                 std::string_view user, std::string_view key) const {
    std::ostream& out = run_.context.out();
    out << fmt::format("{:>10}  {:<25}  {:<7}  ", revision, time, change);
    if (query_.shows_user) out << fmt::format("{:<14}  ", user);
    out << key << '\n';
  }

  void end(Coverage coverage) {
    const Span& span = query_.span;
    // A span without any changes in the whole store is not a sign of a wrong argument.
    const bool is_whole_span = span.scope.prefix.empty() &&
                               (span.after != 0 || span.last != 0 || span.since || span.until);
    if (printed_ == 0 && run_.sources.backup && !is_whole_span) {
      run_.report_empty("No matching changes.");
    } else if (printed_ == 0) {
      if (!run_.style.is_json && !coverage.is_compacted) run_.hint("No matching changes.");
      if (run_.sources.backup) run_.sources.backup->hint_at_v2();
    }
    if (!run_.style.is_json) {
      if (has_users_ && !query_.shows_user)
        run_.hint("Add --show-user to see who made the changes.");
    }
    coverage.has_more = has_more_;
    run_.end_changes(coverage, oldest_, json_);
  }

  const Run& run_;
  const LogQuery query_;
  JsonList json_;
  std::int64_t printed_ = 0;
  std::int64_t oldest_ = 0;  // the last revision that was printed
  std::int64_t nameless_ = 0;
  bool has_more_ = false;
  bool has_unknown_times_ = false;
  bool has_users_ = false;
};

class LogCommand final : public BrowseCommand {
 public:
  LogCommand()
      : BrowseCommand{
            {.use = "log [options] [prefix]",
             .summary = "List what has changed, when and by whom, the newest first",
             .description = "Lists each put and each deletion of the keys that begin with "
                            "[prefix], with its revision, its\ntime and its user, back to the last "
                            "compaction.",
             .examples = "  quoratectl log --since 1h\n"
                         "  quoratectl log app/ --limit 20\n"
                         "  quoratectl log app/ --user-name bob\n"
                         "  quoratectl log app/ --from-file /backups --since 02:00\n"
                         "  quoratectl log --since '2026-12-24 14:00' --until '2026-12-24 15:00'",
             .group = Group::key_value,
             .arguments = {cli::Argument::key}}} {
    flags().add("from-revision", from_, "list only the changes after this revision");
    flags().add("to-revision", to_, "list only the changes up to this revision (0: the newest)");
    flags().add("limit", limit_, "list at most this many changes (0: all)");
    flags().add("user-name", user_, "list only the changes that this user has made");
    flags().add("show-user", shows_user_,
                "show the USER column even if the output is a pipe or a file");
    flags().add("exact", is_exact_, "list only the changes of the key that equals [prefix]");
    add_backup_flags();
  }

 private:
  [[nodiscard]] std::string mistake(const std::vector<std::string>& args) const override {
    if (args.size() > 1) return "log takes one prefix. Put a time with spaces in quotes";
    if (from_ < 0 || to_ < 0) return "a revision must not be negative";
    if (limit_ < 0) return "--limit must not be negative";
    if (is_exact_ && (args.empty() || args[0].empty())) return "--exact needs a key";
    if (user_.empty() && own_flags_.find("user-name")->was_given) return "--user-name needs a name";
    if (std::string wrong = since_.mistake(); !wrong.empty()) return wrong;
    if (std::string wrong = until_.mistake(); !wrong.empty()) return wrong;
    const bool has_both = since_.has_read_clock() && until_.has_read_clock();
    return has_both && since_.time() > until_.time() ? "--since is after --until" : "";
  }

  [[nodiscard]] std::vector<v3::TimeFlag*> time_flags() override { return {&since_, &until_}; }

  Status browse(const Run& run, const std::vector<std::string>& args) override {
    if (Status visible = check_user_is_visible(run); !visible) return visible;
    const Span span{
        {args.empty() ? "" : args[0], is_exact_}, from_, to_, since_.time(), until_.time(), limit_};
    // Scripts count the columns.
    const bool shows_user =
        shows_user_ || !user_.empty() || (is_terminal(STDOUT_FILENO) && !has_backup());
    LogListing listing{run, {span, user_, shows_user}};
    if (const Status listed = listing.list(); !listed) {
      return has_backup() ? listed.error() : with_advice(listed.error());
    }
    if (listing.has_unknown_times() && (since_.was_given() || until_.was_given())) {
      run.context.err()
          << "Warning: the changes whose time is unknown may be outside the requested time range\n";
    }
    if (listing.nameless() > 0) {
      run.context.err() << "Warning: omitted " << counted(listing.nameless(), "change")
                        << " whose user is unknown, or made without authentication\n";
    }
    return {};
  }

  // An empty list would claim that the user has changed nothing.
  [[nodiscard]] Status check_user_is_visible(const Run& run) const {
    if (user_.empty()) return {};
    const auto only = run.store().only_visible_user();
    if (!only) return only.error();
    if (only->empty() || *only == user_) return {};
    return Error{
        Code::permission_denied,
        "permission denied: only root sees the names of other users. You are " + go_quoted(*only)};
  }

  // A watch that is refused has no code, only a text.
  [[nodiscard]] static Error with_advice(const Error& error) {
    if (!client::mentions(error.message, client::kPermissionDenied)) return error;
    return {error.code,
            client::kPermissionDenied.text() + ". Name a prefix whose keys you may all read"};
  }

  const FlagSet& own_flags_ = flags();
  std::int64_t from_ = 0;
  std::int64_t to_ = 0;
  std::int64_t limit_ = 0;
  std::string user_;
  bool shows_user_ = false;
  bool is_exact_ = false;
  v3::TimeFlag since_{flags(), "since", "from-revision",
                      "list only the changes from this time on, such as 1h or '2026-12-24 14:05'"};
  v3::TimeFlag until_{flags(), "until", "to-revision", "list only the changes up to this time"};
};

}  // namespace

std::unique_ptr<Command> make_log() {
  return std::make_unique<LogCommand>();
}

}  // namespace quorate::ctl::browse
