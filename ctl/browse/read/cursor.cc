#include "ctl/browse/read/cursor.h"

#include <algorithm>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "ctl/v3/client/key_range.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::browse {
namespace {

constexpr std::int64_t kFirstLimit = 16;
constexpr std::int64_t kFoldedLimit = 1024;  // the least limit if the server skips for us
constexpr std::int64_t kNamesLimitMax = 4096;
constexpr std::int64_t kValuesLimitMax = 1024;
constexpr std::int64_t kLimitFactor = 4;
constexpr std::size_t kPageBytes = std::size_t{4} << 20;
// A call costs about as much as fetching this many keys in vain.
constexpr std::int64_t kKeysPerCall = 32;
constexpr std::int64_t kWindowKeysMax = 20000;

std::size_t shared_bytes(const std::string& a, const std::string& b) {
  return static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
}

void announce_lease(const Entry& entry, const View& view) {
  if (view.lease_source != nullptr) view.lease_source->expect_lease(entry.lease);
}

Error explained(Error error, const View& view) {
  if (is(error, client::kCompacted)) {
    error.message = fmt::format("revision {} has been compacted. Run the command for a newer one",
                                view.revision);
  }
  return error;
}

}  // namespace

Entry entry_of(mvccpb::KeyValue kv) {
  Entry entry;
  entry.key = std::move(*kv.mutable_key());
  entry.mod_revision = kv.mod_revision();
  entry.size = static_cast<std::int64_t>(kv.value().size());
  entry.lease = kv.lease();
  entry.value = std::move(*kv.mutable_value());
  return entry;
}

Cursor::Cursor(View& view, std::string prefix, Content content, Folding folding)
    : view_{view},
      prefix_{std::move(prefix)},
      content_{content},
      folding_{folding},
      start_{first_key(prefix_)},
      end_{v3::prefix_end(prefix_)},
      limit_{kFirstLimit},
      window_bytes_{prefix_.size()} {}

Cursor::Cursor(View& view, const Scope& scope, Content content)
    : Cursor{view, scope.prefix, content} {
  is_exact_ = scope.is_exact;
  if (scope.range_end.empty()) return;
  end_ = scope.range_end;
  window_bytes_ = 0;
}

Result<const Entry*> Cursor::peek() {
  while (page_.empty() && has_more_) {
    if (const Status fetched = fetch(); !fetched) return explained(fetched.error(), view_);
    for (const Entry& entry : page_) announce_lease(entry, view_);
  }
  return page_.empty() ? nullptr : &std::as_const(page_).front();
}

void Cursor::pop() {
  page_.pop_front();
  ++used_;
}

void Cursor::skip_to(const std::string& key) {
  if (!page_.empty()) ++used_;
  while (!page_.empty() && page_.front().key < key) page_.pop_front();
  if (key <= start_) return;
  start_ = key;
  if (!start_.starts_with(prefix_)) has_more_ = false;
}

// Pages grow while their entries are used, and shrink if they are mostly skipped or too large.
void Cursor::adapt_limit() {
  if (fetched_ == 0) return;
  const std::int64_t wanted = used_ * kKeysPerCall < fetched_
                                  ? std::max(limit_ / kLimitFactor, kFirstLimit)
                                  : limit_ * kLimitFactor;
  const auto fitting = fetched_ * static_cast<std::int64_t>(kPageBytes) /
                       static_cast<std::int64_t>(std::max<std::size_t>(page_bytes_, 1));
  const std::int64_t most = content_ == Content::names ? kNamesLimitMax : kValuesLimitMax;
  limit_ = std::clamp<std::int64_t>(std::min(wanted, fitting), 1, most);
}

Status Cursor::fetch() {
  adapt_limit();
  fetched_ = used_ = 0;
  const bool may_list = content_ == Content::names || content_ == Content::details;
  const auto is_listed = may_list ? fetch_by_list() : Result<bool>{false};
  if (is_listed && *is_listed) return {};
  Status fetched = is_listed ? fetch_by_range() : Status{is_listed.error()};
  if (fetched || !client::is_too_large(fetched.error()) || limit_ == 1) return fetched;
  limit_ = std::max<std::int64_t>(limit_ / kLimitFactor, 1);
  return {};
}

Result<bool> Cursor::fetch_by_list() {
  quoratepb::ListRequest request;
  request.set_prefix(prefix_);
  request.set_start(start_);
  request.set_limit(limit_);
  request.set_revision(view_.revision);
  request.set_details(content_ == Content::details);
  if (folding_ == Folding::allowed) {
    request.set_separator("/");
    if (limit_ >= kFirstLimit) request.set_limit(std::max(limit_, kFoldedLimit));
  }
  const auto response = view_.source.list(request);
  if (!response) return response.error();
  if (!*response) return false;
  const quoratepb::ListResponse& list = **response;
  for (const quoratepb::ListEntry& each : list.entries()) {
    page_.push_back({each.key(), each.folder(), each.keys(), each.mod_revision(), each.value_size(),
                     each.lease(), "", each.mod_time()});
  }
  if (view_.revision == 0) view_.revision = list.revision();
  fetched_ = list.entries_size();
  page_bytes_ = list.ByteSizeLong();
  has_more_ = !list.next().empty();
  if (has_more_) start_ = list.next();
  return true;
}

Status Cursor::fetch_by_range() {
  std::string end = v3::prefix_end(start_.substr(0, window_bytes_));
  if (end_ != v3::kOpenRangeEnd && (end == v3::kOpenRangeEnd || end > end_)) end = end_;
  pb::RangeRequest request;
  request.set_key(start_);
  if (!is_exact_) request.set_range_end(end);
  request.set_limit(limit_);
  request.set_revision(view_.revision);
  request.set_keys_only(content_ == Content::names || content_ == Content::revisions);
  auto response = view_.source.range(request);
  if (!response) return response.error();
  if (view_.revision == 0) view_.revision = response->header().revision();
  fetched_ = response->kvs_size();
  page_bytes_ = response->ByteSizeLong();
  move_window(*response, end);
  for (mvccpb::KeyValue& kv : *response->mutable_kvs()) page_.push_back(entry_of(std::move(kv)));
  return {};
}

// etcd counts all keys of a range, whatever the limit. If each page's range ended with the prefix,
// the work would grow with the square of the keys. So the range narrows while it holds many keys:
// from "pod/" to "pod/web-1", say. When that window is used up, the next one is a byte wider.
void Cursor::move_window(const pb::RangeResponse& response, const std::string& end) {
  window_bytes_ = std::min(window_bytes_, start_.size());
  if (!response.more() || response.kvs().empty()) {
    has_more_ = end != end_;
    if (!has_more_) return;
    start_ = end;
    window_bytes_ = std::min(window_bytes_, end.size()) - 1;
    return;
  }
  const std::string& first = response.kvs(0).key();
  if (response.count() > kWindowKeysMax) {
    window_bytes_ = std::max(window_bytes_ + 1, shared_bytes(last_first_key_, first));
  }
  last_first_key_ = first;
  start_ = response.kvs().rbegin()->key() + '\0';
}

Result<std::vector<std::optional<Entry>>> Lookup::read_some(std::span<const std::string> keys) {
  keys = keys.first(std::min(keys.size(), keys_max_));
  pb::TxnRequest reads;
  for (const std::string& key : keys) {
    pb::RangeRequest& read = *reads.add_success()->mutable_request_range();
    read.set_key(key);
    read.set_revision(view_.revision);
  }
  auto found = view_.source.ranges(reads);
  if (!found) {
    const Error error = found.error();
    const bool may_shrink = client::is_too_large(error) || is(error, client::kTooManyOperations) ||
                            error.code == Code::permission_denied;
    if (keys.size() == 1 || !may_shrink) return explained(error, view_);
    keys_max_ = keys.size() / 2;
    return read_some(keys);
  }
  if (found->responses_size() != reads.success_size()) {
    return Error{Code::internal, "the server's response is incomplete"};
  }
  std::vector<std::optional<Entry>> entries;
  for (pb::ResponseOp& each : *found->mutable_responses()) {
    auto& kvs = *each.mutable_response_range()->mutable_kvs();
    entries.push_back(kvs.empty() ? std::nullopt : std::optional{entry_of(std::move(kvs[0]))});
    if (const auto& entry = entries.back()) announce_lease(*entry, view_);
  }
  return entries;
}

Result<bool> has_keys(View& view, const std::string& prefix) {
  Cursor cursor{view, prefix, Content::names};
  const auto first = cursor.peek();
  if (first) return *first != nullptr;
  if (first.error().code == Code::permission_denied) return false;
  return first.error();
}

Result<std::int64_t> count_keys(View& view, const std::string& folder) {
  quoratepb::ListRequest list;
  list.set_prefix(folder.substr(0, folder.size() - 1));
  list.set_separator("/");
  list.set_start(folder);
  list.set_limit(1);
  list.set_revision(view.revision);
  const auto listed = view.source.list(list);
  if (!listed) return explained(listed.error(), view);
  if (*listed) {
    const auto& entries = (*listed)->entries();
    return !entries.empty() && entries[0].key() == folder ? entries[0].keys() : std::int64_t{0};
  }
  pb::RangeRequest request;
  request.set_key(folder);
  request.set_range_end(v3::prefix_end(folder));
  request.set_revision(view.revision);
  request.set_count_only(true);
  const auto response = view.source.range(request);
  if (!response) return explained(response.error(), view);
  return response->count();
}

}  // namespace quorate::ctl::browse
