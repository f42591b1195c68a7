#include <ostream>
#include <unistd.h>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/browse/browse_command.h"
#include "ctl/browse/commands.h"
#include "ctl/browse/text/line_diff.h"
#include "ctl/browse/text/object_change.h"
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
  out.add_unless_empty("deleted_after", origin.deleted_after);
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
    oldest_ = kv.mod_revision();
    if (style_.is_json) {
      list_.add(event_json(event, origin));
    } else if (version.document) {
      waiting_ = std::move(version);
    } else {
      print(version, nullptr);
    }
  }
  void flush() { flush(nullptr); }

  void end(const Run& run, Coverage coverage) {
    if (left_ < 0) coverage.has_more = true;
    run.end_changes(coverage, oldest_, list_);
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
    if (const std::int64_t after = version.origin.deleted_after; after != 0) {
      out_ << fmt::format(" between revisions {} and {}", after, kv.mod_revision());
    }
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
  std::int64_t oldest_ = 0;  // the last revision that was shown
  v3::Decoder& decoder_;
  std::ostream& out_;
  JsonList list_;
  std::optional<Version> waiting_;
};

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
             .group = Group::key_value,
             .arguments = {cli::Argument::key}}} {
    flags().add("limit", limit_, "show at most this many changes (0: all)");
    flags().add("show-user", shows_user_, "show the users even if the output is a pipe or a file");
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
  using Users = HistoryPrinter::Users;

  [[nodiscard]] std::string mistake(const std::vector<std::string>& args) const override {
    if (args.size() != 1 || args[0].empty()) return "history takes one key";
    return limit_ < 0 ? "--limit must not be negative" : "";
  }

  // One more than is shown, to compare the last one with. 0: all.
  [[nodiscard]] std::int64_t limit_and_one() const {
    return limit_ == 0 || limit_ == INT64_MAX ? 0 : limit_ + 1;
  }

  Status browse(const Run& run, const std::vector<std::string>& args) override {
    const bool shows_user = shows_user_ || (is_terminal(STDOUT_FILENO) && !has_backup());
    HistoryPrinter printer{run.style, shows_user ? Users::shown : Users::hidden, limit_, *decoder_,
                           run.context.out()};
    bool is_empty = true;
    bool has_users = false;
    const auto read =
        run.source().visit_history(args[0], decoder_->is_on() ? limit_and_one() : limit_,
                                   [&](const mvccpb::Event& event, const Origin& origin) {
                                     is_empty = false;
                                     if (origin.author == Origin::Author::user) has_users = true;
                                     printer.add(event, origin);
                                   });
    printer.flush();
    if (!read) return read.error();
    if (is_empty && (has_backup() || !run.style.is_json)) {
      run.report_empty(
          "The key " + go_quoted(args[0]) +
          " has no history. For the changes in a folder: " + run.command("log", {args[0]}));
    }
    if (has_users && !shows_user && !run.style.is_json)
      run.hint("Add --show-user to see who made the changes.");
    printer.end(run, *read);
    return {};
  }

  std::int64_t limit_ = 0;
  bool shows_user_ = false;
  v3::DecodeFlags decode_{*this};
  v3::Decoder* decoder_ = nullptr;  // during run()
};

}  // namespace

std::unique_ptr<Command> make_history() {
  return std::make_unique<History>();
}

}  // namespace quorate::ctl::browse
