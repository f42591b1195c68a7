// What the commands read: ordered keys at a revision, and the changes in a span. A server (store.h)
// and a backup (backup/backup_source.h) implement it. An error's message is ready for the user.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

#include "common/function_ref.h"
#include "ctl/browse/text/origin.h"
#include "ctl/offline/read/coverage.h"
#include "ctl/v3/client/time_flag.h"

namespace quorate::ctl::browse {

namespace pb = etcdserverpb;
using offline::Coverage;

// The least key that may begin with `prefix`. No key is empty.
[[nodiscard]] inline std::string first_key(const std::string& prefix) {
  return prefix.empty() ? std::string(1, '\0') : prefix;
}

// The keys that begin with `prefix`, or only the key that equals it. With a `range_end`, as in a
// request, they are the keys from `prefix` up to there.
struct Scope {
  std::string prefix;
  bool is_exact = false;
  std::string range_end{};

  [[nodiscard]] bool has(std::string_view key) const;
};

enum class ChangeKind : std::uint8_t { created, changed, deleted };
[[nodiscard]] ChangeKind kind_of(const mvccpb::Event& event);
// `version` is the key's version after the change.
[[nodiscard]] ChangeKind kind_of(std::int64_t version);
[[nodiscard]] const char* name_of(ChangeKind kind);

struct Change {
  std::int64_t revision = 0;
  ChangeKind kind = ChangeKind::changed;
  std::string key;
};

// A source may also visit changes that are outside the times, if it cannot tell by the revisions.
struct Span {
  Scope scope;
  std::int64_t after = 0;  // revisions
  std::int64_t last = 0;   // 0: the newest
  std::optional<std::chrono::sys_seconds> since{};
  std::optional<std::chrono::sys_seconds> until{};
  std::int64_t limit = 0;  // the caller will probably stop after this many changes; 0: it will not
};

using TakePage = std::function<Outcome<>(const pb::RangeResponse&)>;
// Returns false to stop.
using VisitChange = FunctionRef<bool(const Change& change, const Origin& origin)>;
using VisitEvent = FunctionRef<void(const mvccpb::Event& event, const Origin& origin)>;

class Source {
 public:
  virtual ~Source() = default;

  // ---- Keys at a revision

  // Returns the revision that `time` names, or else `revision`. A server leaves 0 for its newest.
  // A backup reads the scope now, and the calls below find only what has been selected.
  virtual Result<std::int64_t> select(const Scope& scope, const v3::TimeFlag& time,
                                      std::int64_t revision) = 0;
  // Returns `revision`, or the newest one for 0. If the revision cannot be read, the error says
  // which ones can. Requires: the user may read the key first_key(prefix).
  virtual Result<std::int64_t> readable_revision(std::int64_t revision,
                                                 const std::string& prefix) = 0;
  // Both of the above.
  Result<std::int64_t> select_readable(const Scope& scope, const v3::TimeFlag& time,
                                       std::int64_t revision);

  virtual Result<pb::RangeResponse> range(const pb::RangeRequest& request) = 0;
  // One key with its value. Revision 0 is the newest.
  Result<pb::RangeResponse> get(const std::string& key, std::int64_t revision = 0);
  // As v3::read_range().
  virtual Outcome<std::int64_t> read_range(const pb::RangeRequest& request,
                                           const TakePage& take) = 0;
  // Requires: the transaction has only ranges, and no conditions.
  virtual Result<pb::TxnResponse> ranges(const pb::TxnRequest& reads) = 0;
  // Nothing from etcd, which lacks the call.
  virtual Result<std::optional<quoratepb::ListResponse>> list(
      const quoratepb::ListRequest& request) = 0;
  // The Unix time at which the key got this revision; 0 if that is unknown.
  virtual Result<std::int64_t> mod_time(const std::string& key, std::int64_t mod_revision) = 0;
  // The seconds that a lease has left; negative if it is gone.
  virtual Result<std::int64_t> seconds_left(std::int64_t lease) = 0;
  // Announces a lease for seconds_left(), in the order of the calls that may follow. A server is
  // then asked about many leases in one round trip.
  virtual void expect_lease(std::int64_t /*lease*/) {}
  // Warns if list() omits keys that the user may not read.
  virtual void warn_of_hidden_keys(const std::string& prefix, std::ostream& err) = 0;

  // ---- Changes, the newest revision first

  virtual Result<Coverage> visit_changes(const Span& span, VisitChange visit) = 0;
  // The changes of one key, with their values. `limit` 0 visits all.
  virtual Result<Coverage> visit_history(const std::string& key, std::int64_t limit,
                                         VisitEvent visit) = 0;
};

}  // namespace quorate::ctl::browse
