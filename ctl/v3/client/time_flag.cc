#include "ctl/v3/client/time_flag.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "common/ensure.h"
#include "common/text/typed_time.h"
#include "ctl/v3/client/error_text.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::v3 {

Result<std::optional<RevisionBounds>> revision_bounds(Client& client, std::chrono::sys_seconds time,
                                                      Deadline deadline) {
  quoratepb::RevisionAtRequest request;
  request.set_time(std::max<std::int64_t>(time.time_since_epoch().count(), 0));
  const auto found = client.call(rpc::kRevisionAt, request, deadline);
  if (found) {
    return std::optional{
        RevisionBounds{found->earliest(), found->latest(), found->compact_revision()}};
  }
  if (found.error().code == Code::unimplemented) return std::optional<RevisionBounds>{};
  return Error{found.error().code, error_text(found.error())};
}

TimeFlag::TimeFlag(FlagSet& flags, const char* name, const char* revision_flag, std::string help)
    : flags_{flags}, name_{name}, revision_flag_{revision_flag} {
  flags.add(name, text_, std::move(help));
}

bool TimeFlag::was_given() const {
  return flags_.find(name_)->was_given;
}

std::string TimeFlag::mistake() const {
  if (!was_given()) return "";
  if (const auto rival = flags_.find(revision_flag_); rival && rival->was_given) {
    return fmt::format("give --{} or --{}, not both", revision_flag_, name_);
  }
  const auto parsed = parse_typed_time(text_, now_.value_or(std::chrono::system_clock::now()));
  return parsed ? "" : fmt::format("--{}: {}", name_, parsed.error().message);
}

Outcome<> TimeFlag::read_clock(Client& client, Deadline deadline) {
  if (!was_given()) return {};
  const auto overview = client.call(rpc::kOverview, {}, deadline);
  if (!overview && overview.error().code != Code::unimplemented) {
    return Failure{kExitError, error_text(overview.error())};
  }
  // etcd tells no time, and keeps none.
  const Clock::Wall now = overview ? Clock::Wall{std::chrono::seconds{overview->time()}}
                                   : std::chrono::system_clock::now();
  now_ = now;
  const auto parsed = parse_typed_time(text_, now);
  if (!parsed) return bad_args(mistake());
  // A time that was copied from another member may be a little ahead.
  if (*parsed <= now + std::chrono::minutes{1}) return {};
  return bad_args(fmt::format("--{}: {} is in the future; the member's clock shows {}", name_,
                              local_time(*parsed), local_time(now)));
}

std::optional<Clock::Wall> TimeFlag::exact_time() const {
  if (!was_given()) return std::nullopt;
  ENSURE(now_);
  return *parse_typed_time(text_, *now_);
}

std::optional<std::chrono::sys_seconds> TimeFlag::time() const {
  const auto exact = exact_time();
  if (!exact) return std::nullopt;
  return std::chrono::floor<std::chrono::seconds>(*exact);
}

Result<std::int64_t> TimeFlag::revision(Client& client, Deadline deadline,
                                        std::int64_t otherwise) const {
  const auto wanted = time();
  if (!wanted) return otherwise;
  const auto bounds = revision_bounds(client, *wanted, deadline);
  if (!bounds) return bounds.error();
  const auto unknown = [&](const std::string& why) {
    return Error{Code::failed_precondition,
                 fmt::format("the revision at {} is unknown: {}. Find the revision with the `log` "
                             "command, and give it to --{}",
                             local_time(*wanted), why, revision_flag_)};
  };
  if (!*bounds) return unknown("the server is etcd, and records no timestamps");
  const auto [earliest, latest, compacted] = **bounds;
  if (latest < compacted) {
    return Error{Code::out_of_range,
                 fmt::format("the state at {} has been compacted: the oldest revision is {}. {}",
                             local_time(*wanted), compacted, kBackupAdvice)};
  }
  if (earliest == latest) return latest;
  return unknown(earliest == 0 ? fmt::format("it may be {} or any before", latest)
                               : fmt::format("it may be any from {} to {}", earliest, latest));
}

}  // namespace quorate::ctl::v3
