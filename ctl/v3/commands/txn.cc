#include <algorithm>
#include <functional>
#include <ostream>
#include <sstream>
#include <unistd.h>

#include "ctl/shell/io/input_file.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/kv_requests.h"
#include "ctl/v3/commands/txn_text.h"
#include "ctl/v3/context.h"
#include "ctl/v3/denial.h"
#include "ctl/v3/output/printed_text.h"
#include "ctl/v3/output/terminal_text.h"

namespace quorate::ctl::v3 {
namespace {

Outcome<> read_txn_file(const std::string& path, Context& context, pb::TxnRequest& request) {
  const std::size_t bytes_max = context.flags().input_bytes_max();
  auto file = InputFile::open(path);
  if (!file) return Failure{kExitError, file.error().message};
  const auto bytes = file->read_rest(bytes_max);
  if (!bytes) return Failure{kExitError, bytes.error().message};
  if (bytes->size() > bytes_max) {
    return Failure{kExitBadInput, too_large_text(file->name(), bytes_max)};
  }
  std::ostringstream complaints;
  auto parsed = parse_txn_file(*bytes, complaints);
  context.err() << escaped_if_terminal(STDERR_FILENO, complaints.str());
  if (!parsed) {
    return Failure{kExitBadInput,
                   escaped_if_terminal(STDERR_FILENO, file->name() + ", " + parsed.error().text)};
  }
  request = std::move(*parsed);
  return {};
}

std::vector<bool> counts_among(const google::protobuf::RepeatedPtrField<pb::RequestOp>& requests) {
  std::vector<bool> is_count;
  for (const pb::RequestOp& op : requests) is_count.push_back(op.request_range().count_only());
  return is_count;
}

// Rejects a transaction whose exit status would not tell its result. An unset shell variable in
// place of the comparison is an empty line, which moves the requests to the part that never runs.
Outcome<> check_for_status(Context& context, const pb::TxnRequest& request) {
  if (request.compare().empty() && !request.failure().empty()) {
    return Failure{kExitBadInput,
                   "the transaction has no comparison, so its third part would never run"};
  }
  const auto text = printed_text(context.flags().output, context.err(),
                                 [](Printer& printer) { return printer.txn({}); });
  if (!text) return text.error();
  return {};
}

// The input after the third part is for the next program. But a write there has been displaced by
// a surplus empty line, unless an empty line before it begins another transaction. That is not
// plausible if this one has nothing to do on success.
Outcome<> check_fourth_part(const pb::TxnRequest& request) {
  std::string rest = waiting_input();
  rest.erase(0, rest.find_first_not_of(request.success().empty() ? " \t\r\n" : " \t"));
  if (!rest.starts_with("put ") && !rest.starts_with("del ")) return {};
  return Failure{kExitBadInput,
                 "a request would never run: it follows the third part. Each empty line ends a "
                 "part, so remove the surplus ones"};
}

class Txn final : public ClientCommand {
 public:
  Txn()
      : ClientCommand{{.use = "txn [options]",
                       .summary = "Check conditions and change several keys at once",
                       .description =
                           "Reads a transaction from standard input or --file, and applies it "
                           "atomically.\n\n"
                           "The input has three parts, each ended by an empty line: the "
                           "comparisons, one per line; the\n"
                           "requests to run if all comparisons are true; and the requests to run "
                           "otherwise. The end of the\n"
                           "input also ends the last part.\n\n"
                           "A comparison is target(\"key\") op \"value\", where target is create, "
                           "mod, version, value or\n"
                           "lease, and op is one of = != < >. A request is a put, get or del line "
                           "with that command's flags.\n\n"
                           "With --file, a line that begins with # is a comment, and an error "
                           "names its line.",
                       .examples = "  quoratectl txn <<'END'\n"
                                   "  mod(\"key1\") > \"0\"\n"
                                   "\n"
                                   "  put key1 \"overwrote-key1\"\n"
                                   "\n"
                                   "  put key1 \"created-key1\"\n"
                                   "  put key2 \"some extra key\"\n"
                                   "\n"
                                   "  END\n"
                                   "  quoratectl txn --file release.txn --must-succeed\n"
                                   "  quoratectl txn -i                  # prompts for each part",
                       .group = Group::key_value}} {
    flags().add("interactive,i", is_interactive_, "prompt for each part of the transaction");
    flags().add("file", file_, "read the transaction from this file (-: standard input)");
    flags().add("must-succeed", must_succeed_, "exit with status 9 if a comparison is false");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (!args.empty()) {
      return bad_args(
          "txn takes no arguments; send the transaction to standard input, or use --file");
    }
    const bool has_file = find_flag("--file")->was_given;
    if (has_file && is_interactive_) return bad_args("choose one of --file and --interactive");
    const auto client = context.connect();
    if (!client) return client.error();
    pb::TxnRequest request;
    bytes_left_ = context.flags().input_bytes_max();
    const auto done = has_file ? read_txn_file(file_, context, request) : read(context, request);
    if (!done) {
      Failure failure = done.error();
      if (!failure.after.empty()) failure.after.insert(0, "Cause: ");
      return failure;
    }
    if (must_succeed_) {
      if (auto checked = check_for_status(context, request); !checked) return checked;
    }
    const auto response =
        (*client)->call(rpc::kTxn, request, context.deadline(TimeLimit::only_if_set));
    if (!response) {
      Failure failure = call_failure(**client, rpc::kTxn, response.error());
      if (is_denied(context, failure))
        failure.after = denial_lines(context.flags(), keys_in_words(request));
      return failure;
    }
    const auto print = [&](Printer& printer) {
      printer.show_counts(
          counts_among(response->succeeded() ? request.success() : request.failure()));
      return printer.txn(*response);
    };
    if (has_file) {
      const auto text = printed_text(context.flags().output, context.err(), print);
      if (!text) return text.error();
      context.out() << *text;
    } else if (auto printed = print(context.printer()); !printed) {
      return printed;
    }
    if (!must_succeed_ || response->succeeded()) return {};
    return Failure{kExitUnmetCondition, "a comparison of the transaction does not hold"};
  }

 private:
  Outcome<> read(Context& context, pb::TxnRequest& request);
  // read_part() calls `take` with every line before the next empty line. `end` says whether the end
  // of the input may also end the part.
  enum class End : bool { empty_line, or_end_of_input };
  Outcome<> read_part(Context& context, const char* prompt, End end,
                      const std::function<Outcome<>(const std::string&)>& take);

  bool is_interactive_ = false;
  bool must_succeed_ = false;
  std::string file_;
  std::size_t bytes_left_ = 0;  // that may come from standard input
};

Outcome<> Txn::read_part(Context& context, const char* prompt, End end,
                         const std::function<Outcome<>(const std::string&)>& take) {
  if (is_interactive_) context.out() << prompt << '\n' << std::flush;
  for (;;) {
    const auto line = context.input().read_line(bytes_left_);
    if (line && !line->error.empty()) return Failure{kExitBadInput, line->error};
    const bool is_at_end = !line || !line->is_whole;
    if (is_at_end && end != End::or_end_of_input) {
      return Failure{kExitBadInput, "EOF",
                     "an empty line must end each of the three parts; --file does not need them\n"};
    }
    if (line) bytes_left_ -= std::min(line->text.size() + 1, bytes_left_);
    const std::string text = line ? trimmed(line->text) : "";
    if (text.empty()) return {};
    if (auto taken = take(text); !taken) return taken;
  }
}

Outcome<> Txn::read(Context& context, pb::TxnRequest& request) {
  const auto operations = [&](auto* list) {
    return [&context, &request, list](const std::string& line) -> Outcome<> {
      auto op = parse_operation(line, context.err());
      if (!op) return op.error();
      const bool never_runs = list == request.mutable_failure() && request.compare().empty();
      if (never_runs && !op->has_request_range()) return unreachable_request();
      *list->Add() = std::move(*op);
      return {};
    };
  };
  const auto compares = [&](const std::string& line) -> Outcome<> {
    auto compare = parse_compare(line);
    if (!compare) return compare.error();
    *request.add_compare() = std::move(*compare);
    return {};
  };
  if (auto done = read_part(context, "compares:", End::empty_line, compares); !done) return done;
  if (auto done = read_part(context, "success requests (get, put, del):", End::empty_line,
                            operations(request.mutable_success()));
      !done) {
    return done;
  }
  // Editors save files without a final empty line. At a terminal, Ctrl-D cancels the transaction.
  const End end = is_terminal(STDIN_FILENO) ? End::empty_line : End::or_end_of_input;
  const auto done = read_part(context, "failure requests (get, put, del):", end,
                              operations(request.mutable_failure()));
  return done ? check_fourth_part(request) : done;
}

}  // namespace

std::unique_ptr<Command> make_txn() {
  return std::make_unique<Txn>();
}

}  // namespace quorate::ctl::v3
