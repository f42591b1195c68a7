#include "ctl/browse/tree_drawing.h"

#include <algorithm>
#include <deque>
#include <vector>

#include "ctl/v3/client/key_range.h"

namespace quorate::ctl::browse {
namespace {

// A line's branch depends on whether another entry follows in the same folder. This many entries
// are read ahead to tell that. Only a larger folder needs a call of its own.
constexpr std::size_t kAheadMax = 2048;
// Below this many folders, the rest of a key stands on one line.
constexpr std::size_t kDepthMax = 64;

class TreeDrawing {
 public:
  TreeDrawing(View& view, const Selection& selection, Content content, Style style)
      : view_{view}, selection_{selection}, style_{style}, walk_{view, selection, content} {
    open_.push_back({tree_root(selection), ""});
  }

  Status draw(TreeLine print) {
    for (;; ahead_.pop_front()) {
      if (const Status read = read_ahead(); !read) return read;
      if (ahead_.empty()) return {};
      if (const Status drawn = draw_entry(ahead_.front(), print); !drawn) return drawn;
    }
  }

 private:
  struct OpenFolder {
    std::string key;
    std::string indent;  // of the lines in it
  };

  Status read_ahead() {
    while (!is_at_end_ && ahead_.size() < kAheadMax) {
      auto entry = walk_.next();
      if (!entry) return entry.error();
      is_at_end_ = !*entry;
      if (*entry) ahead_.push_back(std::move(**entry));
    }
    return {};
  }

  // Draws the folders that lead to the entry, and the entry.
  Status draw_entry(const Entry& entry, TreeLine print) {
    while (!entry.key.starts_with(open_.back().key)) open_.pop_back();
    for (;;) {
      const std::size_t slash = entry.key.find('/', open_.back().key.size());
      const bool is_leaf = slash == std::string::npos || open_.size() > kDepthMax ||
                           (entry.is_folder && slash + 1 == entry.key.size());
      Entry folder;
      if (!is_leaf) {
        folder.key = entry.key.substr(0, slash + 1);
        folder.is_folder = true;
      }
      const Entry& node = is_leaf ? entry : folder;
      const auto has_sibling =
          has_entry_from(node.is_folder ? v3::prefix_end(node.key) : node.key + '\0');
      if (!has_sibling) return has_sibling.error();
      const std::string& indent = open_.back().indent;
      Status printed = print(node, indent + (*has_sibling ? "├── " : "└── ") +
                                       style_.key(node.key.substr(open_.back().key.size())));
      if (!printed || is_leaf) return printed;
      open_.push_back({node.key, indent + (*has_sibling ? "│   " : "    ")});
    }
  }

  // True if the innermost open folder has an entry at or after `key`.
  Result<bool> has_entry_from(const std::string& key) {
    const std::string& folder = open_.back().key;
    const auto next = std::ranges::lower_bound(ahead_, key, {}, &Entry::key);
    if (next != ahead_.end()) return next->key.starts_with(folder);
    if (is_at_end_) return false;
    Walk beyond{view_, selection_, Content::names};
    beyond.skip_to(key);
    const auto entry = beyond.next();
    if (!entry) return entry.error();
    return *entry && (*entry)->key.starts_with(folder);
  }

  View& view_;
  const Selection& selection_;
  const Style style_;
  Walk walk_;
  std::deque<Entry> ahead_;
  bool is_at_end_ = false;
  std::vector<OpenFolder> open_;  // from the root inwards
};

}  // namespace

std::string tree_root(const Selection& selection) {
  const std::string& prefix = selection.pattern.prefix();
  return prefix.substr(0, prefix.rfind('/') + 1);
}

Status draw_tree(View& view, const Selection& selection, Content content, Style style,
                 TreeLine print) {
  return TreeDrawing{view, selection, content, style}.draw(print);
}

}  // namespace quorate::ctl::browse
