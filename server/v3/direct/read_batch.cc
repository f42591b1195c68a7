#include "server/v3/direct/read_batch.h"

#include <utility>

#include "common/ensure.h"
#include "common/grpc/frame.h"
#include "server/metrics/metrics.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

// True if no rule of admit() in dispatch.h could refuse a read, and no audit line is due for one.
bool is_ordinary_state(const Services& services) {
  return services.phase == Phase::serving && services.has_leader() &&
         !services.refuses_as_learner() &&
         (services.auditor == nullptr || !services.auditor->has_reads());
}

void permit_reads(const Services& services, ReadBatch& batch) {
  batch.header = services.header();
  batch.free_bytes = services.budget.free_bytes();
  const replica::Access& access = services.replica.access();
  if (!access.is_on()) return;
  for (DirectRead& read : batch.reads) {
    const auto who = caller_of(services, read.context);
    if (read.unidentified != nullptr && who && !who->is_nobody()) {
      read.unidentified->set_authenticated(who->username);
    }
    read.is_declined =
        !who || !access.authorizer().range(*who, read.query.key, read.query.range_end);
  }
}

}  // namespace

void admit(Services& services, ReadBatch batch, Callback<void(ReadBatch)> done) {
  if (!is_ordinary_state(services)) {
    for (DirectRead& read : batch.reads) read.is_declined = true;
    return done(std::move(batch));
  }
  const bool is_serializable = batch.is_serializable;
  auto begin = [&services, batch = std::move(batch),
                done = std::move(done)](Status confirmed) mutable {
    if (confirmed) permit_reads(services, batch);
    batch.confirmed = std::move(confirmed);
    done(std::move(batch));
  };
  is_serializable ? begin({}) : services.replica.reads().confirm(std::move(begin));
}

void account(const GrpcContext& grpc, const ReadBatch& batch) {
  Services& services = grpc.services;
  const Route* const route = grpc.methods.find_grpc(kRangePath);
  ENSURE(route != nullptr);
  for (const DirectRead& read : batch.reads) {
    if (!read.end) continue;
    route->counters.started->add();
    route->counters.msg_received->add();
    count_end(*route, *read.end, read.begun);
    grpc.metrics.server.count_request(metrics::RequestType::unary, read.client_version);
    grpc.metrics.network.client_grpc_received_bytes.add(grpc::kFramePrefixBytes +
                                                        read.message.size());
    count_direct_read(services, route->method, read.context, read.message, read.response_bytes);
    RequestStats stats{services, route->method, read.message, read.begun};
    stats.is_success = read.end == Code::ok;
    stats.response_bytes = read.response_bytes;
    stats.response_count = read.response_count;
    stats.finish(read.context);
    if (!stats.is_success) continue;
    route->counters.msg_sent->add();
    grpc.metrics.network.client_grpc_sent_bytes.add(grpc::kFramePrefixBytes + read.response_bytes);
    ++services.counters().ranges;
    grpc.metrics.server.direct_reads.add();
    services.counters().range_reads[1].add(batch.read_time);
  }
}

}  // namespace quorate::v3
