#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "common/json/writer.h"
#include "common/text/go_text.h"
#include "ctl/browse/browse_command.h"
#include "ctl/browse/undo_line.h"
#include "ctl/keys/commands.h"
#include "ctl/keys/condition.h"
#include "ctl/keys/matches.h"
#include "ctl/keys/page_output.h"
#include "ctl/shell/io/hint.h"
#include "ctl/shell/text/text.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/client/kube_objects.h"
#include "ctl/v3/client/range_reader.h"
#include "ctl/v3/client/write_leases.h"
#include "ctl/v3/commands/kv_requests.h"
#include "ctl/v3/context.h"
#include "ctl/v3/output/printed_text.h"
#include "ctl/v3/output/raw_value.h"

namespace quorate::ctl::keys {
namespace {

struct Deletion {
  std::int64_t count = 0;
  std::int64_t revision_before = 0;
};

// What the key of a request is.
enum class Selector : bool { range, pattern };

// Prints the keys that a request would delete, as they are read.
class DeletionPreview {
 public:
  DeletionPreview(v3::Context& context, const pb::DeleteRangeRequest& request)
      : context_{context}, request_{request} {}

  // Returns the number of keys.
  Outcome<std::int64_t> run(Selector selector);

 private:
  // These two return the revision that was read.
  Outcome<std::int64_t> print_range(v3::Client& client);
  Outcome<std::int64_t> print_matches(v3::Client& client);
  void print(const mvccpb::KeyValue& kv);
  [[nodiscard]] std::string shown(const std::string& bytes) const;

  v3::Context& context_;
  const pb::DeleteRangeRequest& request_;
  bool is_json_ = false;
  bool has_objects_ = false;  // of Kubernetes, among the matches of a pattern
  std::int64_t count_ = 0;
};

Outcome<std::int64_t> DeletionPreview::run(Selector selector) {
  if (const auto config = context_.client_config(); !config) return config.error();
  is_json_ = context_.printer().format() == v3::OutputFormat::json;
  if (!is_json_ && context_.printer().format() != v3::OutputFormat::simple) {
    return Failure{kExitBadFeature, "--dry-run supports only the output formats simple and json"};
  }
  const auto client = browse::connect_for_pages(context_, v3::kPageBytesMax);
  if (!client) return client.error();
  const auto revision =
      selector == Selector::pattern ? print_matches(**client) : print_range(**client);
  if (!revision) return revision.error();
  if (is_json_) {
    if (count_ == 0) context_.out() << R"({"kvs":[)";
    context_.out() << R"(],"would_delete":)" << count_ << R"(,"revision":)" << *revision << "}\n";
  } else {
    context_.out() << "would delete " << browse::counted(count_, "key") << '\n';
  }
  if (has_objects_ && count_ > 1) {
    context_.out().flush();
    v3::note_separate_revisions("deletion", context_.err());
  }
  return count_;
}

Outcome<std::int64_t> DeletionPreview::print_range(v3::Client& client) {
  pb::RangeRequest range;
  range.set_key(request_.key());
  range.set_range_end(request_.range_end());
  range.set_keys_only(!request_.prev_kv());
  return v3::read_range(client, range, context_.flags().command_timeout,
                        [&](const pb::RangeResponse& page) -> Outcome<> {
                          for (const mvccpb::KeyValue& kv : page.kvs()) print(kv);
                          return {};
                        });
}

Outcome<std::int64_t> DeletionPreview::print_matches(v3::Client& client) {
  browse::Store store{client, context_.flags().command_timeout};
  Matches matches{context_, store, request_.key(), 0};
  pb::RangeRequest each;
  each.set_keys_only(!request_.prev_kv());
  while (context_.out()) {
    const auto page = matches.next_page(each);
    if (!page) return Failure{kExitError, page.error().message};
    if (!*page) break;
    if (is_terminal(STDOUT_FILENO)) matches.progress().clear();
    std::vector<std::string> keys;
    for (const mvccpb::KeyValue& kv : (*page)->kvs()) {
      print(kv);
      keys.push_back(kv.key());
    }
    if (has_objects_) continue;
    const auto found = v3::find_kube_objects(client, keys, store.timeout());
    if (!found) return Failure{kExitError, v3::error_text(found.error())};
    has_objects_ = std::find(found->begin(), found->end(), true) != found->end();
  }
  matches.report_omissions();
  return matches.revision();
}

void DeletionPreview::print(const mvccpb::KeyValue& kv) {
  std::string text;
  if (is_json_) {
    json::Object row{json::Escape::invisible};
    row.add_bytes("key", kv.key());
    if (request_.prev_kv()) row.add_bytes("value", kv.value());
    text = (count_ == 0 ? R"({"kvs":[)" : ",") + row.text();
  } else {
    text = shown(kv.key()) + '\n';
    if (request_.prev_kv()) text += shown(kv.value()) + '\n';
  }
  context_.out() << text;
  ++count_;
}

// In quotes if a character needs an escape.
std::string DeletionPreview::shown(const std::string& bytes) const {
  if (context_.flags().output.hex) return hex_bytes(bytes);
  const std::string text = go_quoted(bytes);
  return text.size() == bytes.size() + 2 ? bytes : text;
}

// Finds all keys that match a pattern, and then deletes them in batches.
class MatchDeletion {
 public:
  MatchDeletion(v3::Context& context, v3::Client& client, const pb::DeleteRangeRequest& request)
      : each_{request},
        store_{client, context.flags().command_timeout},
        // The sizes of the values limit a batch, if its response has the values.
        matches_{context, store_, request.key(), 0,
                 request.prev_kv() ? browse::Content::details : browse::Content::names},
        output_{context},
        directory_{temp_directory(context.invocation().variable("TMPDIR"))} {}

  // Returns the number of deleted keys.
  Outcome<std::int64_t> run();
  // Also after a failure.
  [[nodiscard]] Deletion deletion() const { return {response_.deleted(), revision_before_}; }

 private:
  Status make_plan();
  Status add_steps(const std::vector<browse::Entry>& entries);
  Status on_step(const std::string& key, writes::StepResult result);
  Status on_written(const pb::TxnResponse& response);
  Outcome<> print();

  pb::DeleteRangeRequest each_;  // for one key
  browse::Store store_;
  Matches matches_;
  PageOutput output_;
  const std::string directory_;
  writes::Plan plan_{directory_};
  browse::Spool previous_{directory_};  // pages of deleted keys, which follow their number
  pb::DeleteRangeResponse response_;    // without those keys
  std::int64_t revision_before_ = 0;
  std::int64_t planned_ = 0;
  std::int64_t done_ = 0;  // includes the keys that others have deleted first
};

Outcome<std::int64_t> MatchDeletion::run() {
  if (const auto checked = output_.check_format(); !checked) return checked.error();
  if (const Status planned = make_plan(); !planned) {
    return Failure{kExitError, planned.error().message};
  }
  const Status written = plan_.carry_out(
      store_,
      [&](const std::string& key, writes::StepResult result) { return on_step(key, result); },
      [&](const pb::TxnResponse& response) { return on_written(response); });
  matches_.progress().clear();
  // After an error too, the output may be the only copy of the deleted values.
  const auto printed = written || response_.deleted() > 0 ? print() : Outcome<>{};
  if (!written) {
    return Failure{kExitError,
                   fmt::format("{}. At least {} of {} were deleted", written.error().message,
                               response_.deleted(), browse::counted(planned_, "key"))};
  }
  if (!printed) return printed.error();
  matches_.report_omissions();
  return response_.deleted();
}

Status MatchDeletion::add_steps(const std::vector<browse::Entry>& entries) {
  std::vector<std::string> keys;
  keys.reserve(entries.size());
  for (const browse::Entry& entry : entries) keys.push_back(entry.key);
  const auto objects = v3::find_kube_objects(store_.client(), keys, store_.timeout());
  if (!objects) return Error{objects.error().code, v3::error_text(objects.error())};
  for (std::size_t i = 0; i < entries.size(); ++i, ++planned_) {
    each_.set_key(keys[i]);
    pb::TxnRequest step;
    *step.add_success()->mutable_request_delete_range() = each_;
    Status added = plan_.add(v3::subject_of((*objects)[i]), std::move(step),
                             static_cast<std::size_t>(entries[i].size));
    if (!added) return added;
  }
  return {};
}

Status MatchDeletion::make_plan() {
  std::vector<browse::Entry> entries;
  for (;;) {
    auto entry = matches_.next();
    if (!entry) return entry.error();
    if (!*entry) break;
    entries.push_back(std::move(**entry));
    if (std::ssize(entries) < browse::kOperationsMax) continue;
    if (Status added = add_steps(std::exchange(entries, {})); !added) return added;
  }
  if (Status added = add_steps(entries); !added) return added;
  const auto header = matches_.header();
  if (!header) return header.error();
  *response_.mutable_header() = *header;
  return {};
}

Status MatchDeletion::on_step(const std::string& key, writes::StepResult result) {
  if (result != writes::StepResult::done) {
    const bool is_denied = result == writes::StepResult::denied;
    return Error{Code::aborted,
                 fmt::format("cannot delete {}: {}", browse::Style{}.key(key),
                             is_denied ? "permission denied" : "it is too long for a transaction")};
  }
  show_bar(matches_.progress(), "Deleting", ++done_, planned_);
  return {};
}

Status MatchDeletion::on_written(const pb::TxnResponse& response) {
  // The server may have applied the transactions in another order.
  const std::int64_t revision = response.header().revision();
  if (revision >= response_.header().revision()) *response_.mutable_header() = response.header();
  pb::DeleteRangeResponse page;
  for (const pb::ResponseOp& each : response.responses()) {
    if (each.response_delete_range().deleted() == 0) continue;
    if (response_.deleted() == 0 || revision <= revision_before_) revision_before_ = revision - 1;
    response_.set_deleted(response_.deleted() + each.response_delete_range().deleted());
    page.mutable_prev_kvs()->MergeFrom(each.response_delete_range().prev_kvs());
  }
  return page.prev_kvs().empty() ? Status{} : previous_.add(page.SerializeAsString());
}

Outcome<> MatchDeletion::print() {
  if (auto done = output_.print(response_, PageOutput::Last::no); !done) return done;
  const Status printed = previous_.for_each([&](const std::string& bytes) -> Status {
    const auto page = grpc::parse_message<pb::DeleteRangeResponse>(bytes);
    if (!page) return page.error();
    const auto done = output_.print(*page, PageOutput::Last::no);
    return done ? Status{} : Status{Error{Code::cancelled, done.error().text}};
  });
  if (!printed) return Failure{kExitError, printed.error().message};
  return output_.print(pb::DeleteRangeResponse{}, PageOutput::Last::yes);
}

class Del final : public v3::ClientCommand {
 public:
  Del()
      : v3::ClientCommand{
            {.use = "del [options] <key> [range_end]",
             .summary = "Delete a key or a range of keys",
             .description =
                 "Deletes the key, or the keys from <key> up to but not "
                 "including [range_end]. Prints the number\n"
                 "of deleted keys. With --pattern, more than 128 keys are deleted in several "
                 "transactions, and so\nare Kubernetes objects. A pattern needs read permission "
                 "for the prefix before its first wildcard.\n"
                 "On a terminal, deleting several keys also prints an `undo` command that restores "
                 "them.\n\n"
                 "If a condition (--if-...) does not hold, deletes nothing and exits with 9.",
             .examples = "  quoratectl del foo\n"
                         "  quoratectl del --prefix app/\n"
                         "  quoratectl del --prefix app/ --dry-run   # only lists the keys\n"
                         "  quoratectl del --pattern 'app/**/*.tmp'  # * ? and ** as in ls\n"
                         "  quoratectl del foo --must-exist       # exits with 8 if it is missing\n"
                         "  quoratectl del leader --if-value me   # exits with 9 otherwise\n"
                         "  quoratectl del --range a m            # a <= key < m\n"
                         "  quoratectl del foo --prev-kv          # shows what was deleted",
             .group = Group::key_value,
             .arguments = {cli::Argument::key, cli::Argument::key}}} {
    del_.declare(flags());
    flags().add("dry-run", del_.is_dry_run,
                "list the keys that would be deleted, and delete nothing");
    flags().add("pattern", is_pattern_, "delete the keys that match <key>, a pattern as in ls");
    flags().add("must-exist", must_exist_, "exit with status 8 if there is no key to delete");
  }

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override {
    if (auto checked = condition_.check_flags(); !checked) return checked;
    if (condition_.is_set() && (args.size() > 1 || del_.prefix || del_.from_key || is_pattern_)) {
      return bad_args("--if-revision and --if-value apply to one key. For several keys, use txn");
    }
    if (is_pattern_) {
      auto checked = v3::check_pattern(
          args,
          {{"--prefix", del_.prefix}, {"--from-key", del_.from_key}, {"--range", del_.range}});
      if (!checked) return checked;
    }
    const auto request = del_.request(args, context.err());
    if (!request) return request.error();
    const auto count =
        condition_.is_set() ? remove_if(context, *request) : remove(context, *request, args);
    if (!count) return count.error();
    if (must_exist_ && *count == 0) return v3::no_key(args[0]);
    return {};
  }

 private:
  // These two return the number of keys.
  Outcome<std::int64_t> remove(v3::Context& context, const pb::DeleteRangeRequest& request,
                               const std::vector<std::string>& args) {
    if (del_.is_dry_run) {
      return DeletionPreview{context, request}.run(is_pattern_ ? Selector::pattern
                                                               : Selector::range);
    }
    if (is_pattern_) {
      const auto client = browse::connect_for_pages(context);
      if (!client) return client.error();
      MatchDeletion matches{context, **client, request};
      auto count = matches.run();
      note_undo(context, matches.deletion(), args);
      return count;
    }
    const auto response = context.ask(rpc::kDeleteRange, request);
    if (!response) {
      Failure failure = response.error();
      if (failure.after == v3::kRequestWasSent && !request.range_end().empty()) {
        failure.after = "The request was sent, so the keys may be deleted. Check with `log`.\n";
      }
      return failure;
    }
    const auto printed = context.printer().del(*response);
    note_undo(context, {response->deleted(), response->header().revision() - 1}, args);
    if (!printed) return printed.error();
    return response->deleted();
  }

  Outcome<std::int64_t> remove_if(v3::Context& context, const pb::DeleteRangeRequest& request) {
    const auto client = context.connect();
    if (!client) return client.error();
    pb::DeleteRangeResponse deleted;
    const auto text = [&] {
      return v3::printed_text(context.flags().output, context.err(),
                              [&](v3::Printer& printer) { return printer.del(deleted); });
    };
    if (const auto usable = text(); !usable) return usable.error();  // a winner must not fail
    pb::TxnRequest transaction = condition_.transaction(request.key());
    if (!del_.is_dry_run) *transaction.add_success()->mutable_request_delete_range() = request;
    const auto response = (*client)->call(rpc::kTxn, transaction, context.deadline());
    if (!response) {
      const bool is_unknown = !del_.is_dry_run && v3::is_outcome_unknown(response.error());
      return Failure{kExitError, v3::error_text(response.error()),
                     is_unknown ? "The key may have been deleted.\n" : ""};
    }
    if (!response->succeeded()) return condition_.unmet(request.key(), *response);
    if (del_.is_dry_run) return DeletionPreview{context, request}.run(Selector::range);
    for (const pb::ResponseOp& each : response->responses()) deleted = each.response_delete_range();
    *deleted.mutable_header() = response->header();
    const auto printed = text();
    if (!printed) return printed.error();
    context.out() << *printed;
    return deleted.deleted();
  }

  // Tells a person at a terminal how to get the keys back, if several are gone.
  void note_undo(v3::Context& context, const Deletion& deletion,
                 const std::vector<std::string>& args) {
    if (deletion.count < 2 || !wants_notes(context.err())) return;
    context.err() << fmt::format(
        "Deleted {} keys. Revision {} has them until a compaction. To restore them:\n  {}\n",
        deletion.count, deletion.revision_before,
        browse::undo_line(context, root(), deletion.revision_before, selection(args)));
  }

  // What `undo` needs to select the same keys.
  [[nodiscard]] browse::UndoWords selection(const std::vector<std::string>& args) const {
    if (args[0].empty()) return {" --all", {}};
    if (is_pattern_) return {" --pattern", args};
    if (del_.from_key) return {" --from-key", args};
    return {del_.prefix ? "" : " --range", args};
  }

  v3::DelFlags del_;
  bool is_pattern_ = false;
  bool must_exist_ = false;
  Condition condition_{*this, Condition::Write::del};
};

}  // namespace

std::unique_ptr<Command> make_del() {
  return std::make_unique<Del>();
}

}  // namespace quorate::ctl::keys
