#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <ostream>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

#include "common/fs/temp_file.h"
#include "common/text/typed_time.h"
#include "ctl/browse/browse_command.h"
#include "ctl/browse/commands.h"
#include "ctl/browse/read/changed_keys.h"
#include "ctl/browse/read/past_watch.h"
#include "ctl/browse/undo_line.h"
#include "ctl/shell/text/pattern.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/client/kube_objects.h"
#include "ctl/writes/plan.h"

namespace quorate::ctl::browse {
namespace {

constexpr const char* kLeaseIsGone = "its lease is gone";

struct UndoOptions {
  std::int64_t revision = 0;
  std::optional<std::chrono::sys_seconds> time;  // that the revision stands for
  std::optional<Pattern> pattern;                // selects among the keys of the scope
  // These commands name the revision. At a later run, "10m" would mean a later state, which may
  // include the mistake. The same holds for "02:14" on the next day, and for a replaced backup.
  std::string command;
  std::string dry_run_command;
  std::string snapshot_command;
  bool is_dry_run = false;
  bool is_confirmed = false;
  bool ignores_gone_leases = false;
};

// One run of `undo`: makes the plan and shows it, asks, and carries the plan out.
class Undoing {
 public:
  Undoing(const Run& run, UndoOptions options, std::int64_t newest)
      : run_{run},
        options_{std::move(options)},
        newest_{newest},
        backup_{run.sources.backup ? &run.sources.backup->state() : nullptr},
        // With JSON, the words for people go to standard error.
        words_{run.style.is_json ? run.context.err() : run.context.out()},
        has_words_{!run.style.is_json || !(options_.is_dry_run || options_.is_confirmed)},
        json_{"steps", run.context.out()},
        progress_{run.context.err()},
        plan_{temp_directory(run.context.invocation().variable("TMPDIR"))} {}

  Status undo(const Scope& scope) {
    if (backup_ != nullptr) {
      if (Status checked = introduce_backup(scope); !checked) return checked;
    } else if (options_.time && has_words_) {
      words_ << fmt::format("At {} the store had revision {}.\n", local_time(*options_.time),
                            options_.revision);
    }
    View then{run_.source(), options_.revision, &run_.store()};
    View now{run_.store(), newest_};
    const bool is_prefix = scope.range_end.empty() && !options_.pattern;
    const auto visit = [&](const Difference& each) {
      if (!selects(each.key())) return Status{};
      if (is_prefix && neighbour_.empty() && is_neighbour(scope.prefix, each.key())) {
        neighbour_ = each.key();
      }
      return plan_step(each);
    };
    const auto has_key = compare_scope(then, now, scope, &run_.store(), progress_, visit);
    progress_.clear();
    if (!has_key) return Error{has_key.error().code, has_key.error().message + kNothingChanged};
    if (!*has_key && !scope.prefix.empty()) {
      note_included_change(scope);
      return Error{Code::not_found, no_match_text(run_.store(), scope, options_.revision, newest_) +
                                        kNothingChanged};
    }
    if (has_words_) print_sum();
    if (totals_.separates_objects()) {
      words_.flush();
      v3::note_separate_revisions("undo", run_.context.err());
    }
    if (options_.time || writes() + skips_ == 0) note_included_change(scope);
    if (!neighbour_.empty()) run_.warn_of_neighbour(scope.prefix, neighbour_);
    Store& store = run_.store();
    Status done = backup_ != nullptr ? store.check_quota(totals_.growth)
                                     : v3::check_quota_beside_history(
                                           store.client(), totals_.growth, store.timeout());
    if (!done) {
      std::string text = done.error().message + kNothingChanged;
      if (backup_ == nullptr && done.error().code == Code::failed_precondition) {
        text += ".\nKeep the old values with `snapshot save FILE`, and then run:\n  " +
                options_.snapshot_command;
      }
      done = Error{done.error().code, std::move(text)};
    }
    if (done && !options_.is_dry_run && writes() > 0) done = confirm_and_write(scope);
    if (run_.style.is_json) end_json();
    if (done && options_.is_dry_run && options_.time && writes() > 0) {
      words_.flush();
      run_.hint("To restore this state, run:\n  " + options_.command);
    }
    if (!done || options_.is_dry_run || (done_ == writes() && skips_ == 0)) return done;
    return Error{Code::aborted,
                 fmt::format("{} of {} not restored. {}", writes() + skips_ - done_,
                             counted(writes() + skips_, "key"),
                             next_step(scope, "To list them", options_.dry_run_command))};
  }

 private:
  [[nodiscard]] std::int64_t writes() const { return totals_.writes(); }

  // A compaction since the plan has made the command useless.
  [[nodiscard]] std::string next_step(const Scope& scope, const char* purpose,
                                      const std::string& command) const {
    if (backup_ == nullptr) {
      const auto read = run_.store().readable_revision(options_.revision, scope.prefix);
      if (!read && read.error().code == Code::out_of_range) {
        return "Meanwhile, " + read.error().message;
      }
    }
    return fmt::format("{}, run:\n  {}", purpose, command);
  }

  [[nodiscard]] bool selects(const std::string& key) const {
    return !options_.pattern || options_.pattern->matches(key);
  }

  [[nodiscard]] std::int64_t unix_time() const {
    return options_.time ? options_.time->time_since_epoch().count() : 0;
  }

  [[nodiscard]] std::string selection_advice(const Scope& scope) const {
    if (scope.is_exact && scope.prefix.ends_with('/')) return "For a prefix, omit --exact";
    if (!options_.pattern && scope.prefix.find_first_of("*?") != std::string::npos)
      return "For * and ? as wildcards, add --pattern";
    return fmt::format(
        "Check the prefix, the backup and its time: `{}` lists its keys. To delete the keys, use "
        "`del`",
        run_.command(fmt::format("ls --rev {}", options_.revision)));
  }

  // A backup's revisions may mean nothing to the server: it may be of another cluster, or from
  // before a restore. So the plan compares only values and leases.
  Status introduce_backup(const Scope& scope) {
    const offline::StateFacts& facts = backup_->facts();
    if (std::ranges::none_of(backup_->find("", v3::kOpenRangeEnd),
                             [this](const auto* each) { return selects(each->first); })) {
      note_included_change(scope);
      return Error{Code::not_found,
                   fmt::format("the backup has none of these keys at revision {}. {}{}",
                               facts.revision, selection_advice(scope), kNothingChanged)};
    }
    std::string when = ", and does not record its time";
    if (facts.file_time != 0)
      when = "; its file was last modified at " + time_text(facts.file_time);
    if (facts.time != 0) when = ", as of " + time_text(facts.time);
    if (has_words_) words_ << fmt::format("The backup has revision {}{}.\n", facts.revision, when);
    const auto probe = run_.store().get(first_key(scope.prefix));
    if (!probe) return probe.error();
    if (const auto own = probe->header().cluster_id(); facts.cluster != 0 && facts.cluster != own) {
      words_.flush();
      run_.context.err() << fmt::format(
          "Warning: the backup is of cluster {:x}, and the server is in cluster {:x}.\n",
          facts.cluster, own);
    }
    return {};
  }

  // The changes of the very revision or second that the user has named. A note is not worth a
  // failure, so errors are ignored.
  Past included_changes(const Scope& scope) {
    if (backup_ != nullptr) return {backup_->last_changes()};
    std::int64_t first = options_.revision;
    std::int64_t compacted = 0;
    if (options_.time) {
      const auto before = v3::revision_bounds(
          run_.store().client(), *options_.time - std::chrono::seconds{1}, run_.store().deadline());
      if (!before || !*before) return {};
      first = (*before)->latest + 1;
      compacted = (*before)->compacted;
    }
    if (first > options_.revision) return {};
    auto past = watch_past(run_.store(), scope, first, options_.revision);
    if (!past) return {};
    return {std::move(past->changes), first <= compacted};
  }

  // People paste the time or the revision of a mistake from `log`, but that state includes the
  // mistake.
  void note_included_change(const Scope& scope) {
    Past past = included_changes(scope);
    std::erase_if(past.changes, [&](const Change& each) { return !selects(each.key); });
    if (past.changes.empty()) return;
    const Change& last = past.changes.back();
    words_.flush();
    std::ostream& err = run_.context.err();
    err << fmt::format(
        "Note: revision {} {} {}{}, and stays in effect. To revert to the state before it, use "
        "--to-revision {}.\n",
        last.revision, name_of(last.kind), run_.style.key(last.key),
        options_.time ? " in that very second" : "", last.revision - 1);
    // A loop of deletions makes many revisions in one second.
    const std::int64_t earliest = past.changes.front().revision;
    if (earliest == last.revision || past.is_compacted) return;
    err << fmt::format(
        "That second has {} of these keys. To revert to the state before all of them, use "
        "--to-revision {}.\n",
        counted(std::ssize(past.changes), "change"), earliest - 1);
  }

  Status plan_step(const Difference& difference) {
    const auto [old, present] = difference;
    if (old == nullptr) {
      return add_step("delete", {present, nullptr}, present->lease == 0 ? "" : "it has a lease");
    }
    const char* const action = present == nullptr ? "create" : "change";
    const auto left =
        old->lease == 0 ? Result<std::int64_t>{0} : run_.store().seconds_left(old->lease);
    if (!left) return left.error();
    if (*left >= 0) return add_step(action, {present, old}, "");
    if (present != nullptr && present->value == old->value) return {};
    if (!options_.ignores_gone_leases) {
      ++skips_;
      show_step("skip", old->key, kLeaseIsGone);
      return {};
    }
    Entry restored = *old;
    restored.lease = present == nullptr ? 0 : present->lease;
    return add_step(action, {present, &restored}, kLeaseIsGone);
  }

  Status add_step(const char* action, const Difference& change, std::string_view note) {
    const v3::Subject subject = totals_.add(change);
    show_step(action, change.key(), note);
    return options_.is_dry_run ? Status{}
                               : plan_.add_change(subject, change, writes::Guard::unchanged);
  }

  void show_step(std::string_view action, const std::string& key, std::string_view note) {
    // A skipped key is always named, because the user has to deal with it.
    const bool is_listed = action == "skip" || writes() <= kListedStepsMax;
    if (run_.style.is_json) {
      json_.add(shown_object()
                    .add_bytes("key", key)
                    .add_unless_empty("action", action)
                    .add_unless_empty("note", note));
    } else if (options_.is_dry_run || is_listed) {
      progress_.clear();
      plan_words() << action << ' ' << run_.style.key(key);
      plan_words() << (note.empty() ? "" : fmt::format(" ({})", note)) << '\n';
    }
  }

  void print_sum() {
    const std::int64_t unlisted = writes() - kListedStepsMax;
    if (run_.style.is_json) {
      plan_words() << '\n';
    } else if (!options_.is_dry_run && unlisted > 0) {
      plan_words() << "... and " << unlisted << " more; --dry-run lists all\n";
    }
    if (writes() + skips_ == 0) {
      plan_words() << "Nothing to restore from revision " << options_.revision << ".\n";
    } else {
      plan_words() << fmt::format(
          "From revision {} back to {}{}: {} to create, {} to change, {} to delete.\n", newest_,
          backup_ != nullptr ? "the backup's " : "", options_.revision, totals_.created,
          totals_.changed, totals_.deleted);
    }
    if (skips_ > 0) {
      plan_words() << counted(skips_, "key")
                   << " skipped. --ignore-gone-leases also restores keys whose lease is gone.\n";
    }
  }

  // Whoever sees the question must see the plan, even if the output is redirected.
  [[nodiscard]] std::ostream& plan_words() const {
    const bool asks = !options_.is_dry_run && !options_.is_confirmed;
    return asks && !is_terminal(STDOUT_FILENO) ? run_.context.err() : words_;
  }

  Status confirm_and_write(const Scope& scope) {
    if (!options_.is_confirmed && !confirm(run_.context, "Restore " + counted(writes(), "key"))) {
      return Error{Code::cancelled, std::string{"not confirmed"} + kNothingChanged};
    }
    words_.flush();
    plan_.repeat_unknown_writes([this](const Error& error) {
      if (std::exchange(done_at_warning_, done_) == done_) return;
      progress_.clear();
      run_.context.err() << "Warning: " << error.message << ". Trying again for some minutes.\n"
                         << std::flush;
    });
    const Status written =
        plan_.carry_out(run_.store(), [&](const std::string& key, writes::StepResult result) {
          on_step(key, result);
          return Status{};
        });
    progress_.clear();
    if (!run_.style.is_json && done_ > 0) {
      words_ << fmt::format("Restored {}. Revision {} has the state before this undo.\n",
                            counted(done_, "key"), newest_);
    }
    if (!written) {
      return Error{
          written.error().code,
          fmt::format("{}.\nAt least {} of {} were restored. {}", written.error().message, done_,
                      counted(writes(), "key"), next_step(scope, "To continue", options_.command))};
    }
    return {};
  }

  void on_step(const std::string& key, writes::StepResult result) {
    if (result == writes::StepResult::done) {
      ++done_;
    } else {
      progress_.clear();
      run_.context.err() << "Not restored: " << run_.style.key(key) << " ("
                         << writes::reason_text(result) << ")\n";
    }
    if (!progress_.is_due()) return;
    progress_.show(
        progress_bar(static_cast<std::uint64_t>(done_), static_cast<std::uint64_t>(writes())));
  }

  void end_json() {
    json::Object sums;
    sums.add_unless_empty("from_revision", newest_)
        .add_unless_empty("to_revision", options_.revision);
    if (options_.time) sums.add("to_time", time_json(unix_time()));
    if (backup_ != nullptr) sums.add("backup_time", time_json(backup_->facts().time));
    json_.end(sums.add("planned", writes()).add("skipped", skips_).add("done", done_));
  }

  const Run& run_;
  const UndoOptions options_;
  const std::int64_t newest_;
  const BackupState* const backup_;  // null: the old keys come from the server
  std::ostream& words_;
  const bool has_words_;
  JsonList json_;
  ProgressLine progress_;
  writes::Plan plan_;
  writes::Totals totals_;
  std::string neighbour_;  // the first one
  std::int64_t skips_ = 0;
  std::int64_t done_ = 0;
  std::int64_t done_at_warning_ = -1;  // so one outage gets one warning
};

class Undo final : public BrowseCommand {
 public:
  Undo()
      : BrowseCommand{
            {.use = "undo (--to-revision <revision> | --to-time <time> | --from-file <backup>) "
                    "[options] <prefix>",
             .summary = "Revert keys to a revision or a time",
             .description =
                 "Gives the keys that begin with <prefix> the values that they had at a revision, "
                 "and deletes\nthose that did not exist then. Shows the plan and asks first. A key "
                 "that somebody else changes\nin the meantime is named and left as it is. After an "
                 "interruption, continue with --to-revision:\na relative time would then mean a "
                 "later state.\n\n"
                 "With --from-file, the old keys come from a backup, which is verified before the "
                 "first write. A\n"
                 "backup directory or a bucket also needs a revision or a time. The command "
                 "refuses if the backup\n"
                 "has none of the keys. Users, roles and v2 keys are not restored.",
             .examples = "  quoratectl undo --to-revision 120 app/ --dry-run\n"
                         "  quoratectl undo --to-time '10 minutes ago' app/\n"
                         "  quoratectl undo app/ --from-file backup.db\n"
                         "  quoratectl undo app/ --from-file /backups --to-time 02:14\n"
                         "  quoratectl undo --to-revision 120 --exact app/port --yes\n"
                         "  quoratectl undo --to-revision 120 --range a m   # a <= key < m",
             .group = Group::key_value,
             .arguments = {cli::Argument::key}}} {
    flags().add("to-revision", options_.revision, "the revision to revert to");
    flags().add("dry-run", options_.is_dry_run, "only list what would be done");
    flags().add("yes,y", options_.is_confirmed, "do not ask; needed without a terminal");
    flags().add("exact", is_exact_, "restore only the key that equals <prefix>");
    flags().add("all", is_all_, "restore all keys, instead of a prefix");
    flags().add("range", is_range_, "take two keys, and restore from the first up to the second");
    flags().add("from-key", is_from_key_, "restore <prefix> and all keys that follow it");
    flags().add("pattern", is_pattern_, "restore the keys that match <prefix>, a pattern as in ls");
    flags().add(
        "ignore-gone-leases", options_.ignores_gone_leases,
        "also restore keys whose lease is gone; such a key keeps its current lease, if any");
    add_backup_flags();
  }

 private:
  [[nodiscard]] std::string mistake(const std::vector<std::string>& args) const override {
    if (std::string wrong = time_.mistake(); !wrong.empty()) return wrong;
    // --to-revision 0 must not select the end of the backup.
    const bool may_lack_revision =
        time_.was_given() || (has_backup() && !find_flag("--to-revision")->was_given);
    if (options_.revision <= 0 && !may_lack_revision) {
      return "undo needs --to-revision or --to-time. The `log` command shows revisions and times";
    }
    if (is_all_ && (is_exact_ || !args.empty())) return "--all takes no prefix and no --exact";
    if (std::ranges::count(std::array{is_all_, is_exact_, is_range_, is_from_key_, is_pattern_},
                           true) > 1) {
      return "choose one of --all, --exact, --range, --from-key and --pattern";
    }
    if (is_range_ && (args.size() != 2 || args[0].empty() || args[0] >= args[1])) {
      return "--range takes two keys in ascending order";
    }
    if (!is_all_ && !is_range_ && (args.size() != 1 || args[0].empty())) {
      return "undo takes one prefix that is not empty, or --all";
    }
    if (!options_.is_dry_run && !options_.is_confirmed && !is_terminal(STDIN_FILENO)) {
      return "undo needs a terminal to ask for confirmation. Add --yes, or --dry-run to see the "
             "plan";
    }
    return "";
  }

  [[nodiscard]] std::vector<v3::TimeFlag*> time_flags() override { return {&time_}; }
  [[nodiscard]] ServerUse server_use() const override { return ServerUse::writes; }

  Status browse(const Run& run, const std::vector<std::string>& args) override {
    Scope scope{is_all_ ? "" : args[0], is_exact_};
    if (is_range_ || is_from_key_) scope.range_end = is_range_ ? args[1] : v3::kOpenRangeEnd;
    if (is_pattern_) scope.prefix = options_.pattern.emplace(args[0]).prefix();
    if (has_backup()) {
      if (run.sources.backup->reader().is_folder() && options_.revision == 0 &&
          !time_.was_given()) {
        return Error{Code::invalid_argument,
                     "the newest state of these backups may include the mistake: add --to-revision "
                     "or --to-time. `log --from-file` shows revisions and times"};
      }
      // A server that is down or denies the keys must show before a long download.
      const auto reached = run.store().readable_revision(0, scope.prefix);
      if (!reached) return reached.error();
    }
    const auto old = run.source().select_readable(scope, time_, options_.revision);
    if (!old) return old.error();
    options_.revision = *old;
    options_.time = time_.time();
    const auto newest = run.store().readable_revision(0, scope.prefix);
    if (!newest) return newest.error();
    UndoWords words{repeated_flags(run), args};
    options_.command = undo_line(run.context, root(), options_.revision, words);
    options_.snapshot_command = undo_line(run.context, root(), options_.revision,
                                          {words.flags + " --from-file FILE", args});
    words.flags += " --dry-run";
    options_.dry_run_command = undo_line(run.context, root(), options_.revision, words);
    return Undoing{run, options_, *newest}.undo(scope);
  }

  // Several histories of a backup may have the same revision, so the flags name the chosen one.
  [[nodiscard]] std::string repeated_flags(const Run& run) const {
    std::string text;
    if (has_backup()) text = run.backup_flags(run.sources.backup->state().facts().history);
    for (const Flag& flag : own_flags()) {
      if (flag.is_bool() && flag.text() == "true" && flag.name != "dry-run") {
        text += " --" + flag.name;
      }
    }
    return text;
  }

  UndoOptions options_;
  bool is_exact_ = false;
  bool is_all_ = false;
  bool is_range_ = false;
  bool is_from_key_ = false;
  bool is_pattern_ = false;
  v3::TimeFlag time_{flags(), "to-time", "to-revision",
                     "the time to revert to, such as 10m or '2026-12-24 14:05'"};
};

}  // namespace

std::unique_ptr<Command> make_undo() {
  return std::make_unique<Undo>();
}

}  // namespace quorate::ctl::browse
