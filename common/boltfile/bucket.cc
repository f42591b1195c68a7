// Point lookups in a bucket. A lookup reads one page per level and stops after kLevelsMax levels,
// so it ends even if the pages form a cycle.
#include "common/boltfile/cursor.h"
#include "common/boltfile/file.h"

namespace quorate::boltfile {
namespace {

Error too_deep() {
  return {Code::data_loss, "too many levels of pages"};
}

}  // namespace

Cursor Bucket::cursor() const {
  return {*this, std::make_shared<PageClaims>(file_->page_count())};
}

Result<Page> Bucket::root_page(PageClaims* claims) const {
  if (root_ != 0) return file_->page(root_, claims);
  auto page = Page::parse(inline_page_);
  if (!page) return Error{Code::data_loss, "an inline bucket: " + page.error().message};
  if (!page->is_leaf()) return Error{Code::data_loss, "an inline bucket that is not a leaf"};
  return page;
}

Result<std::optional<std::string>> Bucket::find(std::string_view key) const {
  return checked_copy(find_in_map(key));
}

Result<std::optional<std::string>> Bucket::last_key() const {
  return checked_copy(last_key_in_map());
}

Result<std::optional<std::string>> Bucket::checked_copy(const Found& found) const {
  std::optional<std::string> copy;
  if (found && *found) copy.emplace(**found);
  if (const Status checked = file_->check_reads(); !checked) return checked.error();
  if (!found) return found.error();
  return copy;
}

Bucket::Found Bucket::find_in_map(std::string_view key) const {
  auto page = root_page(nullptr);
  for (std::size_t level = 0; level < kLevelsMax; ++level) {
    if (!page) return page.error();
    const std::uint32_t at = page->lower_bound(key);
    const bool is_here = at < page->count() && page->key(at) == key;
    if (page->is_leaf()) {
      if (!is_here) return std::optional<std::string_view>{};
      return std::optional{page->value(at)};
    }
    // The key sorts before the first child's key, so no child holds it.
    if (at == 0 && !is_here) return std::optional<std::string_view>{};
    page = file_->page(page->child(is_here ? at : at - 1), nullptr);
  }
  return too_deep();
}

Bucket::Found Bucket::last_key_in_map() const {
  auto page = root_page(nullptr);
  for (std::size_t level = 0; level < kLevelsMax; ++level) {
    if (!page) return page.error();
    if (page->count() == 0) {
      if (level == 0 && page->is_leaf()) return std::optional<std::string_view>{};
      return Error{Code::data_loss, "a page without elements"};
    }
    const std::uint32_t at = page->count() - 1;
    if (page->is_leaf()) return std::optional{page->key(at)};
    page = file_->page(page->child(at), nullptr);
  }
  return too_deep();
}

}  // namespace quorate::boltfile
