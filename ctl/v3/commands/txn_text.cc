#include "ctl/v3/commands/txn_text.h"

#include <array>
#include <optional>
#include <ostream>
#include <sstream>
#include <string_view>
#include <unistd.h>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/text_encoding.h"
#include "ctl/shell/help.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/shell/text/go_literal.h"
#include "ctl/shell/text/go_number.h"
#include "ctl/shell/words.h"
#include "ctl/v3/commands/kv_requests.h"
#include "ctl/v3/commands/lease_id.h"

namespace quorate::ctl::v3 {
namespace {

Failure bad_input(std::string text) {
  return {kExitBadInput, std::move(text)};
}

// etcdctl's words, and their cause.
Failure syntax_error(std::string text, const std::string& cause) {
  return {kExitBadInput, std::move(text), cause + '\n'};
}

// A part of the input for a message.
std::string shown_part(std::string_view text) {
  static constexpr std::size_t kShownBytesMax = 60;
  return go_quoted(text.substr(0, kShownBytesMax)) + (text.size() > kShownBytesMax ? "..." : "");
}

// ---- Comparisons

constexpr const char* kComparisonForm = R"(write it as in: value("app/name") = "demo")";

struct Target {
  std::string_view name;
  pb::Compare::CompareTarget target;
};
constexpr auto kTargets = std::to_array<Target>({{"ver", pb::Compare::VERSION},
                                                 {"version", pb::Compare::VERSION},
                                                 {"c", pb::Compare::CREATE},
                                                 {"create", pb::Compare::CREATE},
                                                 {"m", pb::Compare::MOD},
                                                 {"mod", pb::Compare::MOD},
                                                 {"val", pb::Compare::VALUE},
                                                 {"value", pb::Compare::VALUE},
                                                 {"lease", pb::Compare::LEASE}});

struct Operator {
  std::string_view sign;
  pb::Compare::CompareResult result;
};
constexpr auto kOperators = std::to_array<Operator>({{"=", pb::Compare::EQUAL},
                                                     {"!=", pb::Compare::NOT_EQUAL},
                                                     {">", pb::Compare::GREATER},
                                                     {"<", pb::Compare::LESS}});

template <class Entries>
const auto* find_entry(const Entries& entries, std::string_view name) {
  for (const auto& entry : entries) {
    const auto& [text, value] = entry;
    if (text == name) return &entry;
  }
  return static_cast<const typename Entries::value_type*>(nullptr);
}

// The text after the target: ("key") op "value". A part that cannot be parsed stays empty.
struct Terms {
  std::string key;
  std::string op;
  std::string value;
  std::string flaw;  // why a part cannot be parsed
  std::string rest;  // after the value
};

void skip_blanks(std::string_view& text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
}

bool take_literal(std::string_view& text, std::string& value) {
  skip_blanks(text);
  std::size_t used = 0;
  std::string literal;
  if (!unquote_prefix(text, literal, used)) return false;
  value = std::move(literal);
  text.remove_prefix(used);
  return true;
}

bool take_blank(std::string_view& text) {
  const std::size_t before = text.size();
  skip_blanks(text);
  return text.size() < before;
}

// `text` follows the blanks before a literal that cannot be parsed.
std::string literal_flaw(const std::string& name, std::string_view text) {
  if (text.empty()) return "the " + name + " is missing";
  if (!text.starts_with('"')) return "the " + name + " must be in straight double quotes";
  if (text.find('\\') == std::string_view::npos) return "a quote is not closed in this line";
  return R"(a quote is not closed, or an escape is unknown; write a backslash as \\)";
}

// Returns the flaw.
std::string take_terms(std::string_view& text, Terms& terms) {
  static constexpr const char* kBlanksNeeded = "the operator needs a space on each side";
  if (!take_literal(text, terms.key)) return literal_flaw("key", text);
  if (!text.starts_with(')')) return "a ) must follow the key's closing quote at once";
  text.remove_prefix(1);
  if (text.empty()) return "the operator and the value are missing";
  if (!take_blank(text)) return kBlanksNeeded;
  const auto end = text.find_first_of(" \t");
  terms.op = text.substr(0, end);
  text.remove_prefix(std::min(end, text.size()));
  const bool is_joined = terms.op.find_first_not_of("=!<>") != std::string::npos;
  if (take_literal(text, terms.value)) return {};
  if (terms.op.starts_with('"')) return "the operator is missing";
  return is_joined ? kBlanksNeeded : literal_flaw("value", text);
}

Terms read_terms(std::string_view text) {
  Terms terms;
  terms.flaw = take_terms(text, terms);
  skip_blanks(text);
  terms.rest = text;
  return terms;
}

Failure text_after_comparison(const Terms& terms) {
  return bad_input(shown_part(terms.rest) +
                   " follows the comparison; give each comparison or comment its own line");
}

// Sets the union field that belongs to the target. Lease ids are in hexadecimal, as elsewhere.
bool set_operand(pb::Compare& compare, const std::string& value) {
  if (compare.target() == pb::Compare::VALUE) {
    compare.set_value(value);
    return true;
  }
  if (compare.target() == pb::Compare::LEASE) {
    const auto id = lease_id(value);
    if (id) compare.set_lease(*id);
    return static_cast<bool>(id);
  }
  const auto number = parse_int(value, 10);
  if (!number) return false;
  if (compare.target() == pb::Compare::VERSION) compare.set_version(*number);
  if (compare.target() == pb::Compare::CREATE) compare.set_create_revision(*number);
  if (compare.target() == pb::Compare::MOD) compare.set_mod_revision(*number);
  return true;
}

}  // namespace

Outcome<pb::Compare> parse_compare(const std::string& line) {
  const auto paren = line.find('(');
  if (paren == std::string::npos) {
    return syntax_error("malformed comparison: " + line,
                        shown_part(line) + " has no key in brackets; " + kComparisonForm);
  }
  const std::string name = line.substr(0, paren);
  const Terms terms = read_terms(std::string_view{line}.substr(paren + 1));
  if (!terms.flaw.empty()) {
    return syntax_error(fmt::format("malformed comparison: {}; got {}({}) {} {}", line, name,
                                    go_quoted(terms.key), terms.op, go_quoted(terms.value)),
                        terms.flaw + "; " + kComparisonForm);
  }
  const Target* target = find_entry(kTargets, name);
  if (target == nullptr) {
    return syntax_error(
        fmt::format("malformed comparison: {} (unknown target {})", line, name),
        "unknown target " + shown_part(name) + "; choose value, version, create, mod or lease");
  }
  const Operator* op = find_entry(kOperators, terms.op);
  if (op == nullptr) {
    return syntax_error(
        fmt::format("malformed comparison: {} (unknown operator {})", line, terms.op),
        "unknown operator " + shown_part(terms.op) + "; choose =, !=, < or >");
  }
  if (!terms.rest.empty() && !terms.rest.starts_with('#')) return text_after_comparison(terms);
  pb::Compare compare;
  compare.set_target(target->target);
  compare.set_result(op->result);
  compare.set_key(terms.key);
  if (!set_operand(compare, terms.value)) {
    const bool is_lease = target->target == pb::Compare::LEASE;
    return syntax_error(
        "invalid txn compare request: " + line,
        fmt::format("{} needs {}, not {}", name,
                    is_lease ? "an id in hexadecimal" : "a whole number", shown_part(terms.value)));
  }
  return compare;
}

// ---- Operations

namespace {

enum class Operation : std::uint8_t { put, get, del };

// Accepts the operation's name or any prefix of it.
std::optional<Operation> find_operation(std::string_view word) {
  if (word.empty()) return std::nullopt;
  if (std::string_view{"put"}.starts_with(word)) return Operation::put;
  if (std::string_view{"get"}.starts_with(word)) return Operation::get;
  if (std::string_view{"del"}.starts_with(word)) return Operation::del;
  return std::nullopt;
}

enum class TxnSource : bool { standard_input, file };

struct Line {
  const std::string& text;
  std::vector<std::string> words;  // without the operation's name
  std::ostream& err;
  TxnSource source;
};

// Sets the flags and returns the other words. For a bad flag, prints the error and the usage.
Outcome<std::vector<std::string>> read_flags(FlagSet& flags, const char* usage, const Line& line) {
  auto parsed = flags.parse(line.words);
  if (parsed && !parsed->wants_help) return std::move(parsed->positionals);
  if (!parsed) {
    const std::string& why = parsed.error().message;
    const std::string similar = flags.similar_flags();
    if (line.source == TxnSource::file) {
      return Failure{kExitBadInput, why + "; put -- before a key or value that begins with -",
                     similar};
    }
    line.err << why << '\n' << similar;
  }
  line.err << "Usage:\n  " << usage << "\n\nFlags:\n" << flag_table(flags.all()) << '\n';
  return bad_input("invalid txn request: " + line.text);
}

// etcdctl drops a third argument, and scripts use that for comments. Only a lone # begins one,
// because the value of `put title bug #5` must not become "bug".
bool has_third_argument(const std::vector<std::string>& args) {
  return args.size() > 2 && args[2] != "#";
}

// In `del k #old`, the comment would be the end of an empty range, and nothing would be deleted.
Outcome<> check_range_end(const std::vector<std::string>& args) {
  if (args.size() < 2 || !args[1].starts_with('#') || args[1] > args[0]) return {};
  return bad_input("a comment cannot follow a single key; remove " + shown_part(args[1]));
}

Outcome<pb::RequestOp> put_operation(const Line& line) {
  PutFlags put;
  // The rest of a piped input holds the next lines of the transaction, not a value.
  if (line.source == TxnSource::file || !is_terminal(STDIN_FILENO)) put.input_bytes_max = 0;
  FlagSet flags;
  put.declare(flags);
  const auto args = read_flags(flags, "put [options] <key> <value>", line);
  if (!args) return args.error();
  const bool is_file = line.source == TxnSource::file;
  if (is_file ? args->size() != (put.ignore_value ? 1 : 2) : has_third_argument(*args)) {
    return bad_input(
        fmt::format("put needs a key and one value; write a value with spaces in quotes{}",
                    is_file ? "" : ", and a space on each side of a comment's #"));
  }
  const auto request = put.request(*args);
  if (!request) return request.error();
  pb::RequestOp op;
  *op.mutable_request_put() = *request;
  return op;
}

Outcome<pb::RequestOp> get_operation(const Line& line) {
  GetFlags get;
  FlagSet flags;
  get.declare(flags);
  const auto args = read_flags(flags, "get [options] <key> [range_end]", line);
  if (!args) return args.error();
  if (auto checked = check_range_end(*args); !checked) return checked.error();
  if (has_third_argument(*args)) {
    return bad_input("get takes one key or two; give each request its own line");
  }
  const auto request = get.request(*args);
  if (!request) return request.error();
  pb::RequestOp op;
  *op.mutable_request_range() = *request;
  return op;
}

Outcome<pb::RequestOp> del_operation(const Line& line) {
  DelFlags del;
  FlagSet flags;
  del.declare(flags);
  const auto args = read_flags(flags, "del [options] <key> [range_end]", line);
  if (!args) return args.error();
  if (auto checked = check_range_end(*args); !checked) return checked.error();
  if (line.source == TxnSource::file && args->size() == 2 && !del.range) {
    return bad_input(
        "del has two keys; write a key with spaces in quotes, or add --range to delete a range");
  }
  if (line.source == TxnSource::file) del.range = true;  // nobody would see a warning in time
  const auto request = del.request(*args, line.err);
  if (!request) return request.error();
  pb::RequestOp op;
  *op.mutable_request_delete_range() = *request;
  return op;
}

Outcome<pb::RequestOp> read_operation(const std::string& text, std::ostream& err,
                                      TxnSource source) {
  auto words = source == TxnSource::file ? split_words_strictly(text) : split_words(text);
  if (!words && source == TxnSource::file) return bad_input(words.error().message);
  if (!words)
    return syntax_error(words.error().message, split_words_strictly(text).error().message);
  if (std::string flaw = flaw_of_quotes(text); !flaw.empty()) return bad_input(std::move(flaw));
  const std::string name = words->empty() ? "" : words->front();
  const auto operation = find_operation(name);
  if (!operation || words->size() < 2) {
    return syntax_error(
        (words->size() < 2 ? "invalid txn compare request: " : "invalid txn request: ") + text,
        operation ? name + " needs a key"
                  : "unknown command " + shown_part(name) + "; choose put, get or del");
  }
  words->erase(words->begin());
  const Line line{text, std::move(*words), err, source};
  switch (*operation) {
    case Operation::put:
      return put_operation(line);
    case Operation::get:
      return get_operation(line);
    case Operation::del:
      break;
  }
  return del_operation(line);
}

// The cause of a failure, without etcdctl's words.
Failure with_cause(const char* kind, const Failure& failure) {
  return failure.after.empty() ? failure : bad_input(kind + trimmed(failure.after));
}

// `part` is the number of empty lines before this line.
Outcome<> add_txn_line(const std::string& line, int part, pb::TxnRequest& request,
                       std::ostream& err) {
  if (part == 0) {
    auto compare = parse_compare(line);
    if (!compare && find_operation(line.substr(0, line.find(' ')))) {
      return bad_input("the first part holds comparisons; put an empty line before the requests");
    }
    if (!compare) return with_cause("malformed comparison: ", compare.error());
    const Terms terms = read_terms(std::string_view{line}.substr(line.find('(') + 1));
    if (!terms.rest.empty()) return text_after_comparison(terms);
    *request.add_compare() = std::move(*compare);
    return {};
  }
  if (part > 2) return bad_input("a transaction has three parts, and each empty line ends one");
  if (part == 2 && request.compare().empty()) return unreachable_request();
  auto op = read_operation(line, err, TxnSource::file);
  if (!op && parse_compare(line))
    return bad_input("a comparison after an empty line: remove the empty lines before it");
  if (!op) return with_cause("invalid request: ", op.error());
  *(part == 1 ? request.add_success() : request.add_failure()) = std::move(*op);
  return {};
}

}  // namespace

Failure unreachable_request() {
  return bad_input(
      "a request would never run: it is in the third part, and no comparison can fail. "
      "Each empty line ends a part");
}

Outcome<pb::RequestOp> parse_operation(const std::string& text, std::ostream& err) {
  return read_operation(text, err, TxnSource::standard_input);
}

Outcome<pb::TxnRequest> parse_txn_file(std::string_view bytes, std::ostream& err) {
  const auto text = decode_text(bytes, {.unifies_line_ends = true});
  if (!text) return bad_input(text.error().message);
  pb::TxnRequest request;
  std::istringstream lines{*text};
  std::string line;
  for (int number = 1, part = 0; std::getline(lines, line); ++number) {
    line = trimmed(line);
    if (line.empty()) ++part;
    if (line.empty() || line.front() == '#') continue;
    if (const auto added = add_txn_line(line, part, request, err); !added) {
      return bad_input(fmt::format("line {}: {}", number, added.error().text));
    }
  }
  if (request.ByteSizeLong() == 0)
    return bad_input("line 1: the input has no comparison or request");
  return request;
}

}  // namespace quorate::ctl::v3
