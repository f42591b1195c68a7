#include <string>

#include <google/protobuf/message.h>

#include "common/json/decode.h"
#include "common/json/message_json.h"
#include "common/json/scanner.h"

namespace quorate {

namespace {

// The error for a value that is malformed or incomplete.
Error failure(const json::Scanner& scanner, json::Scanner::State state) {
  return {Code::invalid_argument,
          state == json::Scanner::State::failed ? scanner.error() : "unexpected EOF"};
}

// Editors and PowerShell write this mark before a text. We ignore it (RFC 8259 §8.1).
constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

}  // namespace

Status parse_json(std::string_view text, google::protobuf::Message& out) {
  out.Clear();
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  json::Scanner scanner;
  const auto state = scanner.finish(text);
  if (state == json::Scanner::State::done) return json::decode(text, scanner.tokens(), out);
  if (scanner.is_blank()) return {};
  return failure(scanner, state);
}

struct JsonStream::State {
  explicit State(std::size_t bytes_max) : value_bytes_max{bytes_max} {}

  // The text that has not been consumed yet.
  [[nodiscard]] std::string_view rest() const { return std::string_view{text}.substr(taken); }
  void take(std::size_t bytes) {
    taken += bytes;
    scanner.reset();
    if (taken <= text.size() / 2) return;  // copying after each value would be quadratic
    // A waiting stream must not keep the memory of a long value.
    std::string{rest()}.swap(text);
    scanner = {};
    taken = 0;
  }
  // Returns false if more bytes are needed to tell whether the text begins with a mark.
  bool skip_byte_order_mark() {
    if (is_begun) return true;
    if (!is_finished && kByteOrderMark.starts_with(rest())) return false;
    is_begun = true;
    if (rest().starts_with(kByteOrderMark)) take(kByteOrderMark.size());
    return true;
  }

  std::size_t value_bytes_max;
  std::string text;
  std::size_t taken = 0;  // bytes of `text` that were consumed
  json::Scanner scanner;  // scans the first value of rest()
  bool is_begun = false;  // the check for a byte-order mark is done
  bool is_finished = false;
};

JsonStream::JsonStream(std::size_t value_bytes_max)
    : state_{std::make_unique<State>(value_bytes_max)} {}
JsonStream::~JsonStream() = default;
JsonStream::JsonStream(JsonStream&&) noexcept = default;
JsonStream& JsonStream::operator=(JsonStream&&) noexcept = default;

void JsonStream::append(std::string_view chunk) {
  state_->text += chunk;
}

std::size_t JsonStream::buffered_bytes() const {
  return state_->rest().size();
}

void JsonStream::finish() {
  state_->is_finished = true;
}

Result<JsonStream::Next> JsonStream::next(google::protobuf::Message& out) {
  State& s = *state_;
  if (!s.skip_byte_order_mark()) return Next::more;
  const std::string_view text = s.rest();
  const auto state = s.is_finished ? s.scanner.finish(text) : s.scanner.scan(text);
  if (s.scanner.is_blank()) {
    s.take(text.size());
    return s.is_finished ? Next::end : Next::more;
  }
  const bool is_done = state == json::Scanner::State::done;
  if ((is_done ? s.scanner.end() : text.size()) > s.value_bytes_max) {
    return Error{Code::resource_exhausted,
                 "JSON value larger than max (" + std::to_string(s.value_bytes_max) + " bytes)"};
  }
  if (!is_done) {
    if (state == json::Scanner::State::more && !s.is_finished) return Next::more;
    return failure(s.scanner, state);
  }
  out.Clear();
  const Status decoded = json::decode(text, s.scanner.tokens(), out);
  if (!decoded) return decoded.error();
  s.take(s.scanner.end());
  return Next::message;
}

}  // namespace quorate
