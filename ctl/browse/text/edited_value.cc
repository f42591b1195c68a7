#include "ctl/browse/text/edited_value.h"

#include <cstdint>

#include "common/text/text_encoding.h"
#include "ctl/browse/text/shown.h"

namespace quorate::ctl::browse {
namespace {

enum class LineEnds : std::uint8_t { none, lf, crlf, mixed };

LineEnds line_ends_of(std::string_view text) {
  LineEnds found = LineEnds::none;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '\n') continue;
    const LineEnds end = at > 0 && text[at - 1] == '\r' ? LineEnds::crlf : LineEnds::lf;
    if (found != LineEnds::none && found != end) return LineEnds::mixed;
    found = end;
  }
  return found;
}

std::string with_line_ends(std::string_view text, LineEnds ends) {
  std::string result;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text.substr(at, 2) == "\r\n") continue;
    if (text[at] == '\n' && ends == LineEnds::crlf) result += '\r';
    result += text[at];
  }
  return result;
}

void restore_final_newline(std::string_view original, EditedValue& edited) {
  std::string& text = edited.value;
  if (!original.ends_with('\n') && text.ends_with('\n')) {
    text.pop_back();
    if (text.ends_with('\r') && !original.ends_with('\r')) text.pop_back();
    edited.notes.emplace_back("Dropped the file's final newline; --raw keeps it.");
  } else if (original.ends_with('\n') && !text.empty() && !text.ends_with('\n')) {
    text += line_ends_of(text) == LineEnds::crlf ? "\r\n" : "\n";
    edited.notes.emplace_back("Kept the value's final newline; --raw drops it.");
  }
}

void restore_line_ends(std::string_view original, EditedValue& edited) {
  const LineEnds before = line_ends_of(original);
  const LineEnds wanted = before == LineEnds::none ? LineEnds::lf : before;
  const LineEnds after = line_ends_of(edited.value);
  if (after == LineEnds::none || after == wanted) return;
  if (wanted != LineEnds::mixed) {
    edited.value = with_line_ends(edited.value, wanted);
  } else if (with_line_ends(original, after) == edited.value) {
    edited.value = original;
  } else {
    edited.notes.emplace_back("The value had mixed line endings, and now has only one kind.");
    return;
  }
  edited.notes.emplace_back("Kept the value's line endings; --raw takes the file's.");
}

}  // namespace

Result<EditedValue> edited_value(std::string_view original, std::string_view saved) {
  auto text = decode_text(saved);
  if (!text) return text.error();
  if (!is_text(*text))
    return Error{Code::invalid_argument, "the file is not text; --raw stores it"};
  const bool had_mark = original.starts_with(kUtf8Mark);
  if (had_mark) original.remove_prefix(kUtf8Mark.size());
  EditedValue edited{std::move(*text), {}};
  const bool has_mark = saved.starts_with(kUtf8Mark);
  if (saved.substr(has_mark ? kUtf8Mark.size() : 0) != edited.value || has_mark != had_mark) {
    edited.notes.emplace_back("Kept the value's encoding; --raw takes the file's.");
  }
  restore_final_newline(original, edited);
  restore_line_ends(original, edited);
  if (had_mark && !edited.value.empty()) edited.value.insert(0, kUtf8Mark);
  return edited;
}

}  // namespace quorate::ctl::browse
