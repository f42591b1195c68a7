#include "ctl/browse/read/source.h"

#include "ctl/v3/client/key_range.h"

namespace quorate::ctl::browse {

bool Scope::has(std::string_view key) const {
  if (is_exact) return key == prefix;
  if (range_end.empty()) return key.starts_with(prefix);
  return key >= prefix && (range_end == v3::kOpenRangeEnd || key < range_end);
}

ChangeKind kind_of(const mvccpb::Event& event) {
  return kind_of(event.type() == mvccpb::Event::DELETE ? 0 : event.kv().version());
}

ChangeKind kind_of(std::int64_t version) {
  if (version == 0) return ChangeKind::deleted;
  return version == 1 ? ChangeKind::created : ChangeKind::changed;
}

const char* name_of(ChangeKind kind) {
  if (kind == ChangeKind::deleted) return "deleted";
  return kind == ChangeKind::created ? "created" : "changed";
}

Result<pb::RangeResponse> Source::get(const std::string& key, std::int64_t revision) {
  pb::RangeRequest request;
  request.set_key(key);
  request.set_revision(revision);
  return range(request);
}

Result<std::int64_t> Source::select_readable(const Scope& scope, const v3::TimeFlag& time,
                                             std::int64_t revision) {
  const auto named = select(scope, time, revision);
  return named ? readable_revision(*named, scope.prefix) : named;
}

}  // namespace quorate::ctl::browse
