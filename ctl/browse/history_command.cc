#include <ostream>
#include <unistd.h>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/shell_word.h"
#include "ctl/browse/browse_command.h"
#include "ctl/browse/commands.h"
#include "ctl/browse/read/history.h"
#include "ctl/browse/read/past_watch.h"
#include "ctl/browse/text/line_diff.h"
#include "ctl/browse/text/object_change.h"
#include "ctl/offline/past_keys.h"
#include "ctl/shell/io/hint.h"
#include "ctl/v3/output/decoding.h"

namespace quorate::ctl::browse {
namespace {

json::Object event_json(const mvccpb::Event& event, const Origin& origin) {
  const mvccpb::KeyValue& kv = event.kv();
  json::Object out = shown_object();
  out.add_unless_empty("revision", kv.mod_revision())
      .add("time", time_json(origin.time))
      .add("change", name_of(kind_of(event)));
  add_author(origin, out);
  if (event.type() != mvccpb::Event::PUT) return out;
  out.add_unless_empty("version", kv.version());
  add_lease(kv.lease(), out);
  return out.add_bytes("value", kv.value());
}

// Prints the changes of a key, the newest first. An object is shown by how it differs from the
// version before it, so its change waits for the next one.
class HistoryPrinter {
 public:
  // Scripts take the time from the end of the line, so they get the user only if they ask.
  enum class Users : bool { hidden, shown };
  HistoryPrinter(Style style, Users users, std::int64_t limit, v3::Decoder& decoder,
                 std::ostream& out)
      : style_{style},
        users_{users},
        left_{limit == 0 ? INT64_MAX : limit},
        decoder_{decoder},
        out_{out},
        list_{"changes", out} {}

  // A change beyond the limit only serves for the comparison.
  void add(const mvccpb::Event& event, const Origin& origin) {
    const mvccpb::KeyValue& kv = event.kv();
    const bool is_shown = left_-- > 0;
    if (!is_shown && !waiting_) return;
    Version version{event, origin, decoder_.document(kv.key(), kv.value(), kv.mod_revision())};
    flush(&version);
    if (!is_shown) return;
    if (style_.is_json) {
      list_.add(event_json(event, origin));
    } else if (version.document) {
      waiting_ = std::move(version);
    } else {
      print(version, nullptr);
    }
  }
  void flush() { flush(nullptr); }
  [[nodiscard]] bool is_full() const { return left_ <= 0; }
  [[nodiscard]] bool has_more() const { return left_ < 0; }

  // `more` has further members for JSON.
  void end(HistoryEnd how, json::Object more = json::Object{}) {
    flush();
    if (!style_.is_json) return;
    list_.end(more.add("more", how == HistoryEnd::more)
                  .add_unless_empty("compacted", how == HistoryEnd::compacted));
  }

 private:
  struct Version {
    mvccpb::Event event;
    Origin origin;
    std::optional<std::string> document;
  };

  void flush(const Version* older) {
    if (!waiting_) return;
    const mvccpb::KeyValue& kv = waiting_->event.kv();
    // Backups may lack the versions in between.
    const bool is_previous = older != nullptr && older->document &&
                             older->event.kv().create_revision() == kv.create_revision() &&
                             older->event.kv().version() + 1 == kv.version();
    print(*waiting_, is_previous ? older : nullptr);
    waiting_.reset();
  }

  void print(const Version& version, const Version* previous) {
    const mvccpb::KeyValue& kv = version.event.kv();
    out_ << "revision " << kv.mod_revision() << ": " << name_of(kind_of(version.event));
    if (kv.lease() != 0) out_ << fmt::format(", lease {:016x}", kv.lease());
    out_ << (version.origin.time == 0 ? ", time " : ", ") << time_text(version.origin.time);
    if (users_ == Users::shown) out_ << ", " << author_phrase(version.origin);
    if (version.document && (previous != nullptr || kv.version() == 1)) {
      const std::string who = manager_phrase(
          previous != nullptr ? previous->event.kv().value() : std::string_view{}, kv.value());
      if (!who.empty()) out_ << ", " << who;
    }
    out_ << '\n';
    if (version.document && previous != nullptr && previous->document) {
      print_line_diff(*previous->document, *version.document, out_);
    } else if (version.event.type() == mvccpb::Event::PUT) {
      style_.print_value(version.document ? *version.document : kv.value(), "  ", out_);
    }
  }

  const Style style_;
  const Users users_;
  std::int64_t left_;
  v3::Decoder& decoder_;
  std::ostream& out_;
  JsonList list_;
  std::optional<Version> waiting_;
};

std::string gap_text(const offline::PastGap& gap) {
  const std::string where = gap.last == 0
                                ? fmt::format("after revision {}", gap.after)
                                : fmt::format("of the revisions {} to {}", gap.after + 1, gap.last);
  return fmt::format("Warning: the backups have a gap, so changes {} may be missing: {}.\n", where,
                     gap.why);
}

json::Object gap_json(const offline::PastGap& gap) {
  json::Object out;
  out.add("from_revision", gap.after + 1).add_unless_empty("to_revision", gap.last);
  return out.add("why", gap.why);
}

class History final : public BrowseCommand {
 public:
  History()
      : BrowseCommand{
            {.use = "history [options] <key>",
             .summary = "Show the old values of a key",
             .description =
                 "Shows each put and each deletion of a key with its time and its user, the newest "
                 "first, back to\nthe last compaction. For a Kubernetes object, shows the lines "
                 "that "
                 "changed.\n\n"
                 "With --from-file, reads a snapshot, or all that a server's --backup-dir or "
                 "--backup-url has, and\nnames the gaps. That needs no server.",
             .examples = "  quoratectl history app/port\n"
                         "  quoratectl history --limit 3 app/port -w json\n"
                         "  quoratectl history app/port --from-file /backups/quorate\n"
                         "  quoratectl history /registry/deployments/default/web --decode",
             .group = Group::key_value}} {
    flags().add("limit", limit_, "show at most this many changes (0: all)");
    flags().add("show-user", shows_user_, "show the users even if the output is a pipe or a file");
    flags().add("from-file", file_, "read a snapshot, a directory of backups or a bucket");
    flags().add("history", history_, "the history to read, if the backups have several");
    source_.add_to(flags());
  }

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override {
    if (auto checked = decode_.check_range(args); !checked) return checked;
    if (auto checked = check_usage(args); !checked) return checked;
    if (file_.empty()) {
      context.prompt_on_standard_error();
      if (const auto config = context.client_config(); !config) return config.error();
    }
    auto decoder = decode_.decoder(context.flags().output, context.err());
    if (!decoder) return decoder.error();
    decoder_ = &*decoder;
    auto done = file_.empty() ? BrowseCommand::run(context, args) : read_backups(context, args[0]);
    decoder_ = nullptr;
    return done ? decoder->finish() : done;
  }

 private:
  static constexpr const char* kMoreHint = "There are older changes. Raise --limit to see them.";
  using Users = HistoryPrinter::Users;

  [[nodiscard]] bool has(const char* flag) const { return find_flag(flag)->was_given; }

  [[nodiscard]] std::string mistake(const std::vector<std::string>& args) const override {
    if (args.size() != 1 || args[0].empty()) return "history takes one key";
    if (file_.empty() && has("--from-file")) return "--from-file needs a name";
    for (const char* flag : {"--history", "--identity", "--skip-hash-check", "--source-wal-dir"}) {
      if (file_.empty() && has(flag)) return std::string{flag} + " needs --from-file";
    }
    if (!file_.empty() && shows_user_) return "backups do not have the users: omit --show-user";
    return limit_ < 0 ? "--limit must not be negative" : "";
  }

  // One more than is shown, to compare the last one with. 0: all.
  [[nodiscard]] std::int64_t limit_and_one() const {
    return limit_ == 0 || limit_ == INT64_MAX ? 0 : limit_ + 1;
  }

  Status browse(const Run& run, const std::vector<std::string>& args) override {
    const bool shows_user = shows_user_ || is_terminal(STDOUT_FILENO);
    HistoryPrinter printer{run.style, shows_user ? Users::shown : Users::hidden, limit_, *decoder_,
                           run.context.out()};
    bool is_empty = true;
    bool has_users = false;
    const auto read =
        visit_history(run.store, args[0], decoder_->is_on() ? limit_and_one() : limit_,
                      [&](const mvccpb::Event& event, const Origin& origin) {
                        is_empty = false;
                        if (origin.author == Origin::Author::user) has_users = true;
                        printer.add(event, origin);
                      });
    printer.flush();
    if (!read) return read.error();
    const HistoryEnd end = printer.has_more() ? HistoryEnd::more : *read;
    printer.end(end);
    if (run.style.is_json) return {};
    if (is_empty) {
      run.hint("The key " + go_quoted(args[0]) + " has no history. For the changes in a folder: " +
               run.command("log " + shell_word(args[0])));
    }
    if (has_users && !shows_user) run.hint("Add --show-user to see who made the changes.");
    if (end == HistoryEnd::more) run.hint(kMoreHint);
    if (end == HistoryEnd::compacted) run.warn_of_compaction();
    return {};
  }

  Outcome<> read_backups(v3::Context& context, const std::string& key) {
    const auto style = style_of(context.flags().output);
    if (!style) return style.error();
    const auto found = offline::read_key_history({file_, source_, flags(), context.err()}, history_,
                                                 key, static_cast<std::uint64_t>(limit_and_one()));
    if (!found) return found.error();
    HistoryPrinter printer{*style, Users::hidden, limit_, *decoder_, context.out()};
    const auto say = [&](const std::string& text) {
      printer.flush();
      context.out().flush();
      context.err() << text;
    };
    auto gap = found->gaps.rbegin();
    const auto name_gaps_after = [&](std::int64_t revision) {
      for (; gap != found->gaps.rend() && gap->after >= revision; ++gap) say(gap_text(*gap));
    };
    for (auto each = found->changes.rbegin(); each != found->changes.rend(); ++each) {
      if (!printer.is_full()) name_gaps_after(each->event.kv().mod_revision());
      printer.add(each->event, {.time = each->time});
    }
    HistoryEnd end = found->is_compacted ? HistoryEnd::compacted : HistoryEnd::complete;
    if (printer.has_more()) end = HistoryEnd::more;
    if (end != HistoryEnd::more) name_gaps_after(0);
    json::Object more;
    more.add("last_revision", found->last_revision).add("gaps", json::each(found->gaps, gap_json));
    printer.end(end, more);
    if (style->is_json) return {};
    if (end == HistoryEnd::compacted)
      say("Any older changes were compacted before the first backup.\n");
    if (!wants_notes(context.err())) return {};
    if (end == HistoryEnd::more) say(std::string{kMoreHint} + '\n');
    if (found->changes.empty()) say("The backups have no change of " + go_quoted(key) + ".\n");
    say(fmt::format("The backups end with revision {}.\n", found->last_revision));
    return {};
  }

  std::int64_t limit_ = 0;
  bool shows_user_ = false;
  std::string file_;
  std::string history_;
  offline::SourceOptions source_;
  v3::DecodeFlags decode_{*this};
  v3::Decoder* decoder_ = nullptr;  // during run()
};

}  // namespace

std::unique_ptr<Command> make_history() {
  return std::make_unique<History>();
}

}  // namespace quorate::ctl::browse
