// Text as Go's strconv.Quote prints it: error messages quote what the client sent in this way.
#pragma once

#include <string>
#include <string_view>

namespace quorate::json {

// Appends `text` in double quotes. Bytes that are not UTF-8 print as \xff, invisible characters as
// \u200b. A short list of ranges decides what is invisible, not the whole Unicode table.
void append_quoted(std::string_view text, std::string& out);

// One byte, taken as the character of that number, in single quotes: 'a', '\n', '\'', 'ÿ'.
std::string quote_character(char c);

}  // namespace quorate::json
