// Keys and values in JSON that people can read and that keeps every byte.
#pragma once

#include <string>
#include <string_view>

namespace quorate::ctl::v3 {

// Appends the text in double quotes. Every character that a terminal would not show is escaped.
// Requires: is_utf8(text).
void append_json_text(std::string_view text, std::string& out);

// Appends "NAME":"text" if the bytes are UTF-8, else "NAME_base64":"...".
void append_bytes_member(std::string_view name, std::string_view bytes, std::string& out);

}  // namespace quorate::ctl::v3
