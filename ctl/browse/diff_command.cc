#include <ostream>

#include <fmt/format.h>

#include "ctl/browse/browse_command.h"
#include "ctl/browse/commands.h"
#include "ctl/browse/diff_printer.h"
#include "ctl/browse/read/changed_keys.h"
#include "ctl/v3/output/decoding.h"
#include "ctl/writes/plan.h"

namespace quorate::ctl::browse {
namespace {

class Diff final : public BrowseCommand {
 public:
  Diff()
      : BrowseCommand{
            {.use = "diff [options] [prefix]",
             .summary = "Show what has changed since a revision, a time or a snapshot",
             .description = "Compares the keys that begin with [prefix] at two revisions, or in a "
                            "snapshot file and on the\nserver. Shows the keys that were created, "
                            "changed or deleted, and the lines that differ.\n\n"
                            "With --from-file, --from-revision and --from-time select the old keys "
                            "in the backup. With one of\n"
                            "these, --to-revision and --to-time also refer to the backup, and no "
                            "server is needed.",
             .examples = "  quoratectl diff --from-revision 120 app/\n"
                         "  quoratectl diff --from-revision 120 --to-revision 130 --keys-only\n"
                         "  quoratectl diff --from-time '10 minutes ago' app/\n"
                         "  quoratectl diff --from-time 3m /registry/deployments/ --decode\n"
                         "  quoratectl diff --from-file backup.db app/",
             .group = Group::key_value,
             .arguments = {cli::Argument::key}}} {
    flags().add("from-revision", from_, "the revision with the old keys");
    flags().add("to-revision", to_, "the revision with the new keys (0: the newest)");
    flags().add("exact", is_exact_, "compare only the key that equals [prefix]");
    flags().add("keys-only", is_keys_only_, "omit the values");
    add_backup_flags();
  }

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override {
    if (auto checked = decode_.check_range(args); !checked) return checked;
    if (auto prepared = prepare(context, args); !prepared) return prepared;
    auto decoder = decode_.decoder(context.flags().output, context.err());
    if (!decoder) return decoder.error();
    decoder_ = &*decoder;
    auto done = BrowseCommand::run(context, args);
    decoder_ = nullptr;
    return done ? decoder->finish() : done;
  }

 private:
  [[nodiscard]] bool names_old_state() const { return from_ != 0 || from_time_.was_given(); }
  [[nodiscard]] bool names_new_state() const { return to_ != 0 || to_time_.was_given(); }

  [[nodiscard]] ServerUse server_use() const override {
    return names_old_state() && names_new_state() ? ServerUse::none : ServerUse::reads;
  }

  [[nodiscard]] std::string mistake(const std::vector<std::string>& args) const override {
    if (args.size() > 1) return "diff takes one prefix. Revisions go after --from-revision";
    if (from_ < 0 || to_ < 0) return "a revision must not be negative";
    if (std::string wrong = from_time_.mistake(); !wrong.empty()) return wrong;
    if (std::string wrong = to_time_.mistake(); !wrong.empty()) return wrong;
    if (!names_old_state() && !has_backup()) {
      return "diff needs one of --from-revision, --from-time and --from-file";
    }
    return is_exact_ && (args.empty() || args[0].empty()) ? "--exact needs a key" : "";
  }

  [[nodiscard]] std::vector<v3::TimeFlag*> time_flags() override {
    return {&from_time_, &to_time_};
  }

  Status browse(const Run& run, const std::vector<std::string>& args) override {
    // With the flags of `undo`, the end of the backups would be the old side, and a deleted key
    // would be shown as created.
    if (has_backup() && run.sources.backup->reader().is_folder() && names_new_state() &&
        !names_old_state()) {
      return Error{
          Code::invalid_argument,
          "with a backup directory or a bucket, --to-time and --to-revision need a start. To "
          "compare an earlier state with the server, use --from-time or --from-revision instead"};
    }
    const Scope scope{args.empty() ? "" : args[0], is_exact_};
    const auto from = run.source().select_readable(scope, from_time_, from_);
    if (!from) return from.error();
    Source& newer = run.sources.server ? run.store() : run.source();
    const auto to = newer.select_readable(scope, to_time_, to_);
    if (!to) return to.error();
    View old_view{run.source(), *from};
    View new_view{newer, *to};
    DiffPrinter printer{run.context.out(), run.style,
                        is_keys_only_ ? Values::hidden : Values::shown, *decoder_};
    writes::Totals totals;
    ProgressLine progress{run.context.err()};
    const auto print = [&](const Difference& difference) {
      progress.clear();
      printer.print(difference);
      totals.add(difference);
      return Status{};
    };
    const auto has_key =
        compare_scope(old_view, new_view, scope, run.sources.server.get(), progress, print);
    progress.clear();
    if (!has_key) return has_key.error();
    printer.end(json::Object{}
                    .add_unless_empty("from_revision", *from)
                    .add_unless_empty("to_revision", *to));
    run.hint(fmt::format("From revision {} to {}: {} created, {} changed, {} deleted.", *from, *to,
                         totals.created, totals.changed, totals.deleted));
    if (!*has_key && !scope.prefix.empty()) {
      run.context.err() << "Warning: " << no_match_text(newer, scope, *from, *to) << '\n';
      if (has_backup()) run.sources.backup->hint_at_v2();
    } else if (!*has_key && has_backup()) {
      run.sources.backup->report_empty();
    }
    return {};
  }

  std::int64_t from_ = 0;
  std::int64_t to_ = 0;
  v3::TimeFlag from_time_{flags(), "from-time", "from-revision",
                          "the time with the old keys, such as 1h or '2026-12-24 14:05'"};
  v3::TimeFlag to_time_{flags(), "to-time", "to-revision", "the time with the new keys"};
  bool is_exact_ = false;
  bool is_keys_only_ = false;
  v3::DecodeFlags decode_{*this};
  v3::Decoder* decoder_ = nullptr;  // during run()
};

}  // namespace

std::unique_ptr<Command> make_diff() {
  return std::make_unique<Diff>();
}

}  // namespace quorate::ctl::browse
