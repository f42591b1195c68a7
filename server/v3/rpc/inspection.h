// What the calls of quoratepb.Inspect share, and what they need from outside the replica.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/callback.h"
#include "common/health.h"
#include "common/result.h"
#include "server/inspect/busiest.h"
#include "server/replica/base/status.h"
#include "server/replica/read/read_gate.h"
#include "server/v3/rpc/method.h"

namespace quoratepb {
class MemberView;
class OverviewResponse;
}  // namespace quoratepb

namespace quorate::findings {
struct MemberState;
}  // namespace quorate::findings

namespace quorate::v3 {

// An open watch stream. Activity visits the streams, so that they need not keep any counts for it.
class CountedWatches : public LastingHook {
 public:
  virtual ~CountedWatches() = default;
  [[nodiscard]] virtual std::string client() const = 0;  // see client_name()
  [[nodiscard]] virtual std::size_t watch_count() const = 0;
};

// The server's wiring implements this. Thread: main.
class Inspection {
 public:
  virtual ~Inspection() = default;

  [[nodiscard]] virtual const Clock& clock() const = 0;
  // Runs `work` on a thread that may wait for the disk, and then `done` on the loop. That thread
  // only moves `done`, so `done` may own objects of the loop.
  virtual void run(Callback<Status()> work, Callback<void(Status)> done) = 0;
  // Call from the work of run(). Requires: `rows` ascend, and the backend has them.
  [[nodiscard]] virtual Result<std::vector<std::uint32_t>> read_value_sizes(
      std::span<const RowNumber> rows, const std::atomic<bool>& is_cancelled) const = 0;
  // Looks at the files of the certificates, on another thread.
  virtual void refresh(Callback<void()> done) = 0;
  struct Poll {
    std::vector<VoterLink> voters;  // without this member
    // See server/v3/services/inspect/condition.h. Empty for a member that has sent none in time.
    std::vector<std::string> conditions;
  };
  using Polled = Callback<void(const Poll&)>;
  virtual void ask_members(Polled done) = 0;
  // The other voters, as far as this member knows them without asking.
  [[nodiscard]] virtual std::vector<VoterLink> links_by_streams() const = 0;
  [[nodiscard]] virtual bool is_wal_stalled() const = 0;
  // Adds the warnings about the data directory, the root password and shed clients.
  virtual void describe_self(quoratepb::MemberView& self) const = 0;
  // Adds the connections, the backups, the certificates and the times to a response that has its
  // members.
  virtual void describe(quoratepb::OverviewResponse& response) const = 0;
  virtual void add_settings(quoratepb::OverviewResponse& response) const = 0;
  // Adds the facts for the findings that `status` takes from this member's /metrics.
  virtual void add_gauges(findings::MemberState& self) const = 0;

  // Each Usage that has entered holds a chunk of some tens of megabytes.
  replica::ReadGate usage_gate{2};
  std::size_t waiting_usages = 0;

  struct Activity {
    inspect::Busiest prefixes;
    inspect::Busiest clients;
    Clock::Steady until;
    std::vector<inspect::Use> uses;  // of each of methods()
    Clock::Steady now{};             // at the last call of wanted_activity()
  };
  std::optional<Activity> activity;  // nothing while nobody asks
  // The calls of v2 are timed only while somebody asks, who need not be root.
  std::optional<Clock::Steady> counts_v2_until;
  std::map<std::string_view, replica::Counters::Requests> v2_requests;
  boost::intrusive::list<CountedWatches, boost::intrusive::base_hook<LastingHook>,
                         boost::intrusive::constant_time_size<false>>
      watch_streams;
};

// "ann@10.0.0.7", or the host alone. A client's connections differ only in their ports.
[[nodiscard]] std::string client_name(std::string_view user, std::string_view address);

// The user that makes the request, or that logs in with it. Empty if there is none.
[[nodiscard]] std::string user_of_request(const Services& services, const Method& method,
                                          const CallContext& caller, std::string_view message);

// Null while nobody asks.
[[nodiscard]] Inspection::Activity* wanted_activity(const Services& services);

// Counts a request among the busiest prefixes and clients, while somebody asks for them.
void count_request(Services& services, const Method& method, Call& call, std::string_view message);
// The same for a response, or for messages of a stream.
void count_response(Services& services, const Method& method, Call& call, std::size_t bytes);
// The same for both at once, for a read that has no Call.
void count_direct_read(Services& services, const Method& method, const CallContext& caller,
                       std::string_view message, std::size_t response_bytes);
// Call when a stream opens, because its token may expire before it is counted.
void name_client(const Services& services, Call& stream);
// Counts a request within a stream: a renewal or a new watch. Both count as reads.
void count_stream_request(Services& services, const CallContext& caller);

// The response of a program that has no Inspection.
[[nodiscard]] inline Error no_inspection() {
  return {Code::unimplemented, "this program does not implement the call"};
}

}  // namespace quorate::v3
