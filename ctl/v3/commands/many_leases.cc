#include "ctl/v3/commands/many_leases.h"

#include <algorithm>
#include <iterator>
#include <ostream>
#include <set>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/shell/io/progress_line.h"
#include "ctl/shell/text/shown.h"
#include "ctl/v3/client/keep_alive.h"
#include "ctl/v3/client/pipeline.h"
#include "ctl/v3/client/write_leases.h"
#include "ctl/v3/commands/lease_id.h"
#include "ctl/v3/output/formats.h"
#include "ctl/v3/output/printed_text.h"

namespace quorate::ctl::v3 {
namespace {

// The writes of one round trip share an fsync. etcd refuses writes once 5,000 wait to be applied.
constexpr std::size_t kLeasesPerRoundTrip = 512;
constexpr std::chrono::milliseconds kLeaseRetryPause{100};

// Calls `take(index, response, is_repeated)` once for each request, in any order. A call with an
// unknown outcome is repeated. Fails if calls keep failing that way for the command's timeout.
template <class Request, class Response>
Status call_for_leases(Context& context, Client& client, rpc::Method<Request, Response> method,
                       const std::vector<Request>& requests, const auto& take) {
  const auto now = [] { return std::chrono::steady_clock::now(); };
  const auto timeout = context.flags().command_timeout;
  ProgressLine progress{context.err()};
  std::vector<std::size_t> open;
  auto give_up_at = EventLoop::Instant::max();
  for (std::size_t next = 0; next < requests.size() || !open.empty();) {
    const std::size_t repeated = open.size();
    while (next < requests.size() && open.size() < kLeasesPerRoundTrip) open.push_back(next++);
    std::vector<Request> group;
    group.reserve(open.size());
    for (const std::size_t index : open) group.push_back(requests[index]);
    const auto results = call_together(client, method, std::span{std::as_const(group)}, timeout);
    const std::vector<std::size_t> sent = std::exchange(open, {});
    Error failure;
    for (std::size_t at = 0; at < sent.size(); ++at) {
      if (!results[at] && is_outcome_unknown(results[at].error())) {
        failure = results[at].error();
        open.push_back(sent[at]);
      } else {
        give_up_at = EventLoop::Instant::max();
        take(sent[at], results[at], at < repeated);
      }
    }
    if (progress.is_due()) progress.show(progress_bar(next - open.size(), requests.size()));
    if (open.empty()) continue;
    give_up_at = std::min(give_up_at, now() + timeout);
    if (now() >= give_up_at) return failure;
    (void)client.loop().run_until([] { return false; }, now() + kLeaseRetryPause);
  }
  return {};
}

// ---- lease list -l

struct LeaseDetails {
  std::int64_t id = 0;
  std::int64_t granted_seconds = 0;  // 0: the lease has ended since it was listed
  std::int64_t remaining_seconds = 0;
  int key_count = 0;
  std::string first_key{};
};

// etcd returns the keys in any order.
LeaseDetails details_of(const pb::LeaseTimeToLiveResponse& lease) {
  return {lease.id(), lease.grantedttl(), std::max<std::int64_t>(lease.ttl(), 0), lease.keys_size(),
          lease.keys().empty() ? "" : *std::min_element(lease.keys().begin(), lease.keys().end())};
}

std::string details_line(const std::vector<std::string>& cells) {
  std::string line =
      fmt::format("{:<16}  {:>8}  {:>9}  {:>6}", cells[0], cells[1], cells[2], cells[3]);
  if (!cells[4].empty()) line += "  " + cells[4];
  return line + '\n';
}

Report details_report(const pb::ResponseHeader& header, const std::vector<LeaseDetails>& leases) {
  Table table{{"ID", "GRANTED", "REMAINING", "KEYS", "FIRST KEY"}, {}};
  std::string text = fmt::format("found {} leases\n", leases.size());
  if (!leases.empty()) text += details_line(table.header);
  std::vector<json::Object> objects;
  for (const LeaseDetails& lease : leases) {
    table.rows.push_back({lease_text(lease.id), fmt::format("{}s", lease.granted_seconds),
                          fmt::format("{}s", lease.remaining_seconds),
                          std::to_string(lease.key_count),
                          lease.key_count == 0 ? "" : shown(lease.first_key)});
    text += details_line(table.rows.back());
    json::Object& object = objects.emplace_back();
    // jq and JavaScript round the number, and `lease revoke` takes the hexadecimal form.
    object.add("id", lease.id)
        .add("id-hex", lease_text(lease.id))
        .add("ttl", lease.remaining_seconds);
    object.add("granted-ttl", lease.granted_seconds).add("key-count", lease.key_count);
    if (lease.key_count > 0) object.add("first-key", json::Base64{lease.first_key});
  }
  return {.text = std::move(text),
          .table = std::move(table),
          .json = json_of(header).add("leases", objects).text(),
          .fields = [&header, &leases](Fields& fields) {
            fields.header(header);
            for (const LeaseDetails& lease : leases) {
              fields.lease("ID", lease.id).add("TTL", lease.remaining_seconds);
              fields.add("GrantedTTL", lease.granted_seconds).add("KeyCount", lease.key_count);
              fields.quoted("FirstKey", lease.first_key).line("");
            }
          }};
}

// ---- lease revoke

// The words of a line that must be IDs. In a row of `lease list -l`, later words look like IDs too.
std::vector<std::string> id_words_of(const std::string& line) {
  std::istringstream stream{line};
  std::vector<std::string> words{std::istream_iterator<std::string>{stream}, {}};
  if (words.size() < 3) return words;
  const bool is_count = words.size() == 3 && words[0] == "found" && words[2] == "leases";
  if (is_count || (words[0] == "ID" && words[1] == "GRANTED")) return {};
  if (words[1].ends_with('s') && words[2].ends_with('s')) words.resize(1);
  return words;
}

Outcome<> read_lease_ids(Input& input, std::vector<std::int64_t>& ids) {
  for (std::size_t number = 1; const auto line = input.read_line(); ++number) {
    const auto bad_line = [number](const std::string& why) {
      return Failure{kExitBadInput,
                     fmt::format("standard input, line {}: {}. Nothing was revoked", number, why)};
    };
    if (!line->error.empty()) return bad_line(line->error);
    for (const std::string& word : id_words_of(line->text)) {
      const auto id = lease_id(word);
      if (!id) return bad_line(id.error().text);
      ids.push_back(*id);
    }
  }
  return {};
}

// Each ID once, in the given order.
Outcome<std::vector<std::int64_t>> lease_ids_of(Input& input,
                                                const std::vector<std::string>& args) {
  std::vector<std::int64_t> given;
  for (const std::string& word : args) {
    if (word == "-") {
      if (const auto read = read_lease_ids(input, given); !read) return read.error();
      continue;
    }
    const auto id = lease_id(word);
    if (!id) return id.error();
    given.push_back(*id);
  }
  std::set<std::int64_t> seen;
  std::vector<std::int64_t> ids;
  for (const std::int64_t id : given) {
    if (seen.insert(id).second) ids.push_back(id);
  }
  return ids;
}

using Revocations = std::vector<std::optional<Result<pb::LeaseRevokeResponse>>>;

// `end` is the error that has left some leases without a result.
Outcome<> report_revocations(Context& context, const std::vector<std::int64_t>& ids,
                             const Revocations& results, const Status& end) {
  std::size_t revoked = 0;
  std::string errors;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (!results[i]) continue;
    const Result<pb::LeaseRevokeResponse>& result = *results[i];
    const std::string lease = "lease " + lease_text(ids[i]);
    if (!result) {
      errors += fmt::format("failed to revoke {} ({})\n", lease, error_text(result.error()));
      continue;
    }
    ++revoked;
    if (auto printed = context.printer().print(confirmation(*result, lease + " revoked"));
        !printed) {
      return printed;
    }
  }
  if (revoked == ids.size()) return {};
  const std::string count = fmt::format("{} of {} leases", ids.size() - revoked, ids.size());
  if (end) return Failure{kExitError, "failed to revoke " + count, errors};
  return Failure{kExitError, fmt::format("{}\n{} may be left", error_text(end.error()), count),
                 errors};
}

}  // namespace

// etcdctl reports any error of `lease list` as a connection error.
Outcome<> list_leases_long(Context& context) {
  const auto failed = [](const Error& error) {
    return Failure{kExitBadConnection, error_text(error)};
  };
  const auto client = context.connect();
  if (!client) return client.error();
  const auto listed = (*client)->call(rpc::kLeaseLeases, {}, context.deadline());
  if (!listed) return failed(listed.error());
  std::vector<pb::LeaseTimeToLiveRequest> requests;
  for (const pb::LeaseStatus& lease : listed->leases()) {
    requests.emplace_back().set_id(lease.id());
    requests.back().set_keys(true);
  }
  std::vector<LeaseDetails> leases(requests.size());
  std::optional<Error> refusal;
  const auto take = [&](std::size_t index, const auto& lease, bool /*is_repeated*/) {
    if (lease) {
      leases[index] = details_of(*lease);
    } else if (!is_lease_gone(lease.error())) {
      refusal = lease.error();
    }
  };
  const Status end = call_for_leases(context, **client, rpc::kLeaseTimeToLive, requests, take);
  if (!end) return failed(end.error());
  if (refusal) return failed(*refusal);
  std::erase_if(leases, [](const LeaseDetails& lease) { return lease.granted_seconds == 0; });
  return context.printer().print(details_report(listed->header(), leases));
}

Outcome<> revoke_leases(Context& context, const std::vector<std::string>& args) {
  if (const auto config = context.client_config(); !config) return config.error();
  const pb::LeaseRevokeResponse none;  // an unsupported format must fail before any revocation
  const auto format = printed_text(context.flags().output, context.err(), [&](Printer& printer) {
    return printer.print(confirmation(none, ""));
  });
  if (!format) return format.error();
  const auto ids = lease_ids_of(context.input(), args);
  if (!ids) return ids.error();
  // The command before the pipe may have failed.
  if (ids->empty())
    context.err() << "Note: standard input has no lease IDs, so nothing is revoked.\n";
  const auto client = context.connect();
  if (!client) return client.error();
  std::vector<pb::LeaseRevokeRequest> requests;
  for (const std::int64_t id : *ids) requests.emplace_back().set_id(id);
  Revocations results(requests.size());
  const auto take = [&](std::size_t index, const Result<pb::LeaseRevokeResponse>& response,
                        bool is_repeated) {
    // A lease that is gone at the second attempt was revoked by the first, or has ended anyway.
    const bool was_revoked = is_repeated && !response && is_lease_gone(response.error());
    results[index].emplace(was_revoked ? Result<pb::LeaseRevokeResponse>{} : response);
  };
  const Status end = call_for_leases(context, **client, rpc::kLeaseRevoke, requests, take);
  return report_revocations(context, *ids, results, end);
}

}  // namespace quorate::ctl::v3
