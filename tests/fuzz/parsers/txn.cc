// The input of `txn`. The first byte says whether the rest is a file, a line of standard input, or
// a value, which must survive quoting. It may also be a line of `watch -i`, or a response.
#include <array>
#include <cstdio>
#include <fstream>
#include <sstream>

#include "common/text/go_text.h"
#include "ctl/v3/commands/txn_text.h"
#include "ctl/v3/commands/watch_words.h"
#include "tests/fuzz/parsers/responses.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {
namespace {

void check_txn_file(const std::string& text, std::ostream& err) {
  const auto request = ctl::v3::parse_txn_file(text, err);
  ENSURE(request ? request->ByteSizeLong() > 0 : request.error().status == ctl::kExitBadInput);
}

void check_txn_line(const std::string& line, std::ostream&) {
  (void)ctl::v3::parse_compare(line);
  // `del A B` warns and then waits for two seconds. This stream ends the call at the warning.
  std::ofstream closed;
  closed.exceptions(std::ios::badbit);
  try {
    (void)ctl::v3::parse_operation(line, closed);
  } catch (const std::ios::failure&) {
    ENSURE(closed.bad());
  }
}

void check_txn_value(const std::string& bytes, std::ostream& err) {
  const std::string value = 'v' + bytes;  // not a flag
  const std::string word = go_quoted(value);
  const auto request =
      ctl::v3::parse_txn_file("value(" + word + ") = " + word + "\n\nput k " + word, err).value();
  ENSURE(request.compare(0).key() == value);
  ENSURE(request.compare(0).value() == value);
  ENSURE(request.success(0).request_put().value() == value);
}

void check_watch_line(const std::string& line, std::ostream&) {
  const auto read = ctl::v3::parse_watch_line(line, {});
  if (read) ENSURE(read->complaint.empty() == (read->kind != ctl::v3::WatchLine::Kind::bad));
}

void check_ctl_response(const std::string& bytes, std::ostream&) {
  check_response(bytes);
}

void check_txn(std::string_view input) {
  constexpr std::array kChecks{check_txn_file, check_txn_line, check_txn_value, check_watch_line,
                               check_ctl_response};
  const auto check = kChecks[take_byte(input) % kChecks.size()];
  std::ostringstream err;
  check(std::string{input}, err);
}

}  // namespace

Target txn_target() {
  // On a terminal, `put KEY` would wait for its value.
  ENSURE(std::freopen("/dev/null", "r", stdin) != nullptr);
  return {
      check_txn,
      with_selectors(
          {{"mod(\"a\") > \"0\"\n# remark\n\nput a \"b c\" --prev-kv\n\nget a --prefix\n",
            "\xef\xbb\xbflease(`a`) != \"1f\"\r\n\r\ndel a 'b' --range\r\n"},
           {R"(val("\x00\u00e9\101") = "b" # remark)", R"(c("a") < "-5")", "put a 'b' c --lease=1f",
            "get a b --limit 2 --sort-by=KEY --order=DESCEND --rev=0x10", "del --from-key -- \"\""},
           {"a \"b\" 'c' \\ \n\xff é"},
           {"watch --rev=3 'a' \"b\" -- echo c", "watch --pattern /a/**/\\?*", "progress"},
           response_seeds()})};
}

}  // namespace quorate::fuzz
