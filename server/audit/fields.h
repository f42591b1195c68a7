// The fields of an audit line that describe its subject: a key, a lease, a role.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/id.h"
#include "common/text/appender.h"

namespace quorate::v2store {
struct Event;
}

namespace quorate::audit {

// Appends ,"NAME":"text" for any bytes of a client. The text is safe on a terminal. Bytes that are
// not UTF-8 also go to NAME_base64. A very long text is cut, and NAME_bytes has its whole size.
void append_text(std::string_view name, std::string_view bytes, Appender& out);

// Puts *** in place of the logins and queries of the URLs in a message.
[[nodiscard]] std::string without_url_secrets(std::string_view message);

// Holds the fields as JSON, each after a comma. Requires: a name needs no escapes.
class Fields {
 public:
  // Leaves out an empty text.
  Fields& text(std::string_view name, std::string_view bytes);
  Fields& texts(std::string_view name, const std::vector<std::string>& list);
  // Hides the login and the query of each URL, also of a malformed one.
  Fields& urls(std::string_view name, std::vector<std::string> list);
  Fields& number(std::string_view name, std::int64_t value);
  Fields& flag(std::string_view name, bool is_set);  // leaves out false

  Fields& range(std::string_view key, std::string_view range_end) {
    return text("key", key).text("range_end", range_end);
  }
  // These two write the ids as quoratectl takes them, and leave out 0.
  Fields& lease(LeaseId id);
  Fields& member(MemberId id);

  [[nodiscard]] std::string_view json() const { return json_; }

 private:
  std::string json_;
};

// Requires: the event is about a key of a client.
[[nodiscard]] Fields fields_of(const v2store::Event& event);

}  // namespace quorate::audit
