#include <ostream>

#include <fmt/format.h>

#include "ctl/browse/browse_command.h"
#include "ctl/browse/commands.h"
#include "ctl/browse/read/comparison.h"
#include "ctl/browse/text/line_diff.h"
#include "ctl/browse/text/object_change.h"
#include "ctl/v3/output/decoding.h"

namespace quorate::ctl::browse {
namespace {

enum class Values : bool { shown, hidden };

class DiffPrinter {
 public:
  DiffPrinter(const Run& run, Values values, v3::Decoder& decoder)
      : style_{run.style},
        values_{values},
        decoder_{decoder},
        out_{run.context.out()},
        json_{"changes", out_} {}

  void print(const Difference& difference) {
    const char* change = "changed";
    if (difference.before == nullptr) {
      change = "created";
      ++created_;
    } else if (difference.after == nullptr) {
      change = "deleted";
      ++deleted_;
    } else {
      ++changed_;
    }
    if (style_.is_json) {
      print_json(change, difference);
      return;
    }
    out_ << change << ' ' << style_.key(difference.key()) << '\n';
    if (values_ == Values::shown) print_values(difference.before, difference.after);
  }

  // Returns the sum in words.
  std::string end(std::int64_t from, std::int64_t to) {
    if (style_.is_json) {
      json_.end(json::Object{}
                    .add_unless_empty("from_revision", from)
                    .add_unless_empty("to_revision", to));
    }
    return fmt::format("From revision {} to {}: {} created, {} changed, {} deleted.", from, to,
                       created_, changed_, deleted_);
  }

 private:
  void print_values(const Entry* before, const Entry* after) {
    if (before != nullptr && after != nullptr) {
      if (before->lease != after->lease) {
        out_ << "@ lease " << lease_text(before->lease) << " -> " << lease_text(after->lease)
             << '\n';
      }
      if (before->value == after->value) return;
    }
    const std::optional<std::string> old_object = document_of(before);
    const std::optional<std::string> new_object = document_of(after);
    const std::string_view old_value = before != nullptr ? before->value : std::string_view{};
    const std::string_view new_value = after != nullptr ? after->value : std::string_view{};
    if (const std::string who = new_object ? manager_phrase(old_value, new_value) : "";
        !who.empty()) {
      out_ << "@ " << who << '\n';
    }
    const std::string_view old_text = old_object ? std::string_view{*old_object} : old_value;
    const std::string_view new_text = new_object ? std::string_view{*new_object} : new_value;
    const bool has_both = before != nullptr && after != nullptr;
    if (has_both && !style_.is_hex && is_text(old_text) && is_text(new_text)) {
      print_line_diff(old_text, new_text, out_);
      return;
    }
    if (before != nullptr) style_.print_value(old_text, "- ", out_);
    if (after != nullptr) style_.print_value(new_text, "+ ", out_);
  }

  std::optional<std::string> document_of(const Entry* entry) {
    if (entry == nullptr) return std::nullopt;
    return decoder_.document(entry->key, entry->value, entry->mod_revision);
  }

  [[nodiscard]] static std::string lease_text(std::int64_t lease) {
    return lease == 0 ? "none" : fmt::format("{:016x}", lease);
  }

  void print_json(const char* change, const Difference& difference) {
    json::Object out = shown_object();
    out.add_bytes("key", difference.key()).add("change", change);
    const auto add_side = [&](const char* name, const Entry* entry) {
      if (entry == nullptr) return;
      json::Object side = shown_object();
      side.add_unless_empty("mod_revision", entry->mod_revision);
      add_lease(entry->lease, side);
      if (values_ == Values::shown) side.add_bytes("value", entry->value);
      out.add(name, side);
    };
    add_side("before", difference.before);
    add_side("after", difference.after);
    json_.add(out);
  }

  const Style style_;
  const Values values_;
  v3::Decoder& decoder_;
  std::ostream& out_;
  JsonList json_;
  std::int64_t created_ = 0;
  std::int64_t changed_ = 0;
  std::int64_t deleted_ = 0;
};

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
             .group = Group::key_value}} {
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
    Cursor before{old_view, scope};
    Cursor after{new_view, scope};
    DiffPrinter printer{run, is_keys_only_ ? Values::hidden : Values::shown, *decoder_};
    ProgressLine progress{run.context.err()};
    const auto keys = compare(before, after, progress, [&](const Difference& difference) {
      progress.clear();
      printer.print(difference);
      return Status{};
    });
    progress.clear();
    if (!keys) return keys.error();
    run.hint(printer.end(*from, *to));
    if (*keys == 0 && !scope.prefix.empty()) {
      run.context.err() << "Warning: " << no_match_text(newer, scope, *from, *to) << '\n';
      if (has_backup()) run.sources.backup->hint_at_v2();
    } else if (*keys == 0 && has_backup()) {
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
