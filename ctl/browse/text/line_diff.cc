#include "ctl/browse/text/line_diff.h"

#include <algorithm>
#include <optional>
#include <ostream>
#include <span>
#include <vector>

#include "ctl/browse/text/shown.h"

namespace quorate::ctl::browse {
namespace {

constexpr std::size_t kContextLines = 2;
// The search takes memory of the square of this number. Texts that need more edits are shown as
// replaced from their first difference to their last.
constexpr int kEditsMax = 1000;

using Lines = std::span<const std::string_view>;

struct DiffLine {
  char mark;  // ' ', '-' or '+'
  std::string_view text;
};

// Each line keeps its line end.
std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    lines.push_back(text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1));
    text.remove_prefix(lines.back().size());
  }
  return lines;
}

// E. Myers, "An O(ND) Difference Algorithm and Its Variations", section 3. With d edits, of which i
// are additions, reach[d][i] is the most lines of `a` that can be covered. Such a path has then
// covered reach[d][i] - d + 2i lines of `b`.
using Reach = std::vector<std::vector<int>>;

bool ends_with_addition(const std::vector<int>& previous, std::size_t i) {
  return i == previous.size() || (i > 0 && previous[i - 1] > previous[i]);
}

// Follows the path that ends at reach.back().back() to its beginning.
std::vector<DiffLine> edits_of(const Reach& reach, Lines a, Lines b) {
  std::vector<DiffLine> edits;
  std::size_t x = a.size();
  std::size_t y = b.size();
  std::size_t i = reach.back().size() - 1;
  for (std::size_t d = reach.size() - 1; d > 0; --d) {
    const bool adds = ends_with_addition(reach[d - 1], i);
    const auto edited = static_cast<std::size_t>(adds ? reach[d - 1][--i] : reach[d - 1][i] + 1);
    for (; x > edited; --y) edits.push_back({' ', a[--x]});
    edits.push_back(adds ? DiffLine{'+', b[--y]} : DiffLine{'-', a[--x]});
  }
  while (x > 0) edits.push_back({' ', a[--x]});
  std::ranges::reverse(edits);
  return edits;
}

std::optional<std::vector<DiffLine>> fewest_edits(Lines a, Lines b) {
  Reach reach;
  for (std::size_t d = 0; d <= kEditsMax; ++d) {
    reach.emplace_back();
    for (std::size_t i = 0; i <= d; ++i) {
      std::size_t x = 0;
      if (d > 0) {
        const std::vector<int>& previous = reach[d - 1];
        x = static_cast<std::size_t>(ends_with_addition(previous, i) ? previous[i - 1]
                                                                     : previous[i] + 1);
      }
      std::size_t y = x + 2 * i - d;
      for (; x < a.size() && y < b.size() && a[x] == b[y]; ++y) ++x;
      reach[d].push_back(static_cast<int>(x));
      if (x == a.size() && y == b.size()) return edits_of(reach, a, b);
    }
  }
  return std::nullopt;
}

std::vector<DiffLine> diff_lines(Lines a, Lines b) {
  std::vector<DiffLine> lines;
  const auto add = [&](char mark, Lines texts) {
    for (const std::string_view text : texts) lines.push_back({mark, text});
  };
  const auto head = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
  add(' ', a.first(head));
  a = a.subspan(head);
  b = b.subspan(head);
  const auto tail = static_cast<std::size_t>(
      std::mismatch(a.rbegin(), a.rend(), b.rbegin(), b.rend()).first - a.rbegin());
  const Lines removed = a.first(a.size() - tail);
  const Lines added = b.first(b.size() - tail);
  if (const auto edits = fewest_edits(removed, added)) {
    lines.insert(lines.end(), edits->begin(), edits->end());
  } else {
    add('-', removed);
    add('+', added);
  }
  add(' ', a.last(tail));
  return lines;
}

bool is_near_edit(const std::vector<DiffLine>& lines, std::size_t at) {
  const std::size_t end = std::min(at + kContextLines + 1, lines.size());
  for (std::size_t i = at - std::min(at, kContextLines); i < end; ++i) {
    if (lines[i].mark != ' ') return true;
  }
  return false;
}

}  // namespace

void print_line_diff(std::string_view before, std::string_view after, std::ostream& out) {
  // Most values have no final line end. That is worth a word only if the other text has one.
  const bool ends_differ =
      !before.empty() && !after.empty() && before.ends_with('\n') != after.ends_with('\n');
  const auto ended = [&](std::string_view text) {
    return std::string{text} + (ends_differ || text.empty() || text.ends_with('\n') ? "" : "\n");
  };
  const std::string old_text = ended(before);
  const std::string new_text = ended(after);
  const std::vector<DiffLine> lines = diff_lines(lines_of(old_text), lines_of(new_text));
  bool has_gap = false;
  std::size_t number = 1;
  for (std::size_t i = 0; i < lines.size(); number += lines[i++].mark == '-' ? 0 : 1) {
    if (!is_near_edit(lines, i)) {
      has_gap = true;
      continue;
    }
    if (has_gap) out << "@ line " << number << '\n';
    has_gap = false;
    const std::string_view text = lines[i].text;
    out << lines[i].mark << ' ' << shown_line(text.substr(0, text.find('\n'))) << '\n';
    if (!text.ends_with('\n')) out << "\\ no newline at the end\n";
  }
}

}  // namespace quorate::ctl::browse
