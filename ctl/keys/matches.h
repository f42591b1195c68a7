// The keys that match a pattern, in ascending order and at one revision. They are the keys that
// `ls` lists for the pattern. The keys in the folders that it lists are not among them.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "ctl/browse/read/walk.h"
#include "ctl/keys/read_progress.h"
#include "ctl/v3/context.h"
#include "ctl/writes/plan.h"

namespace quorate::ctl::keys {

namespace pb = etcdserverpb;

class Matches {
 public:
  // Revision 0 is the newest. `context` and `source` must outlive this object.
  Matches(v3::Context& context, browse::Source& source, const std::string& pattern,
          std::int64_t revision, browse::Content content = browse::Content::names);

  // These two return nothing at the end. They fail unless the user may read the pattern's prefix.
  Result<std::optional<browse::Entry>> next();
  // Reads at most `keys_max` further keys, each as `request` asks. Its filters may omit them all.
  Result<std::optional<pb::RangeResponse>> next_page(
      pb::RangeRequest request, std::int64_t keys_max = browse::kOperationsMax);

  // Counts the further keys that pass the revision filters of `request`.
  Result<std::int64_t> count_rest(pb::RangeRequest request);

  // The header for a response with these keys. Requires: reading has begun.
  Result<pb::ResponseHeader> header();
  // Says on standard error which keys the user may have expected too. Call it at the end.
  void report_omissions();

  [[nodiscard]] std::int64_t revision() const { return view_.revision; }
  // Clear it before printing.
  [[nodiscard]] ProgressLine& progress() { return line_; }

 private:
  Status check_all_readable();
  Result<pb::TxnResponse> read_waiting(pb::RangeRequest& request, std::size_t count);

  v3::Context& context_;
  const std::string text_;
  const Pattern pattern_;
  const bool is_past_;
  browse::View view_;
  browse::Walk walk_;
  ProgressLine line_;
  ReadProgress progress_;
  bool has_begun_ = false;
  bool has_keys_ = false;
  std::int64_t folders_ = 0;
  std::deque<std::string> waiting_;  // the matches that next_page() has not read yet
  std::size_t page_keys_ = 16;
  std::size_t page_keys_max_ = browse::kOperationsMax;
};

}  // namespace quorate::ctl::keys
