// Reads the keys below a prefix in pages, all at one revision. It uses List of proto/inspect.proto
// where the server has that call, and Range otherwise.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "ctl/browse/read/entry.h"
#include "ctl/browse/read/source.h"

namespace quorate::ctl::browse {

// A source at one revision. If `revision` is 0, the first read sets it to the newest.
struct View {
  Source& source;
  std::int64_t revision = 0;
  Source* lease_source = nullptr;  // will be asked about the leases of the keys that are read
};

// What the entries hold besides their keys. Reading values needs the permission for the whole
// prefix. Otherwise List leaves out the keys that the user may not read. `revisions` are
// names with their mod_revision, and need the same permission as values.
enum class Content : std::uint8_t { names, details, values, revisions };

// Whether the server may return a folder below the prefix in place of its keys. etcd never does.
enum class Folding : bool { no, allowed };

class Cursor final : public Entries {
 public:
  // `view` must outlive the cursor.
  Cursor(View& view, std::string prefix, Content content, Folding folding = Folding::no);
  // Requires: `content` is `values` or `revisions`.
  Cursor(View& view, const Scope& scope, Content content = Content::values);

  Result<const Entry*> peek() override;
  void pop() override;
  // Drops all entries before `key`, and does not fetch those that are still on the server.
  void skip_to(const std::string& key);

 private:
  Status fetch();
  Result<bool> fetch_by_list();  // false if the server lacks the call
  Status fetch_by_range();
  void move_window(const pb::RangeResponse& response, const std::string& end);
  void adapt_limit();

  View& view_;
  const std::string prefix_;
  const Content content_;
  const Folding folding_;
  bool is_exact_ = false;
  std::deque<Entry> page_;
  std::string start_;  // of the next page
  std::string end_;    // of all pages, as a range_end
  bool has_more_ = true;

  std::int64_t limit_;          // of the next page
  std::int64_t fetched_ = 0;    // the number of entries of the last page
  std::int64_t used_ = 0;       // those of them that were not skipped
  std::size_t page_bytes_ = 0;  // of the last page
  std::size_t window_bytes_;    // a Range covers the keys that share these first bytes with start_
  std::string last_first_key_;  // of the last page that Range has returned
};

// Servers allow this many operations in a transaction unless they are told otherwise.
inline constexpr int kOperationsMax = 128;

// Reads keys by their names, many in each transaction. The API does not tell a server's limits, so
// the transactions shrink whenever the server refuses one.
class Lookup {
 public:
  // At revision 0, each transaction reads the newest keys.
  explicit Lookup(const View& view) : view_{view} {}

  // Returns the entries of the first keys, at least one, with nothing for a missing key. A refusal
  // is about the very first key. Requires: `keys` is not empty.
  Result<std::vector<std::optional<Entry>>> read_some(std::span<const std::string> keys);

 private:
  const View view_;
  std::size_t keys_max_ = kOperationsMax;
};

// False also if the user may not read the prefix.
Result<bool> has_keys(View& view, const std::string& prefix);

// The number of keys in `folder`, at any depth. Requires: `folder` ends in a slash.
Result<std::int64_t> count_keys(View& view, const std::string& folder);

}  // namespace quorate::ctl::browse
