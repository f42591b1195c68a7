#include "server/v3/rpc/inspection.h"

#include <string>

#include "common/ensure.h"
#include "common/wire.h"
#include "proto/rpc.pb.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

using inspect::Use;

// The last field with this number, as protobuf takes it. Empty if there is none.
std::string_view bytes_field(std::string_view message, std::uint32_t number) {
  wire::Reader reader{message};
  std::string_view found;
  while (const auto field = reader.next()) {
    if (field->number == number && field->type == wire::Type::bytes) found = field->bytes;
  }
  return found;
}

// The key of a range, a put or a deletion.
std::string_view key_field(std::string_view request) {
  return bytes_field(request, etcdserverpb::RangeRequest::kKeyFieldNumber);
}

void count_key(Inspection::Activity& activity, std::string_view key, Use use, Clock::Steady now) {
  if (!key.empty()) activity.prefixes.add(inspect::counted_prefix(key), use, now);
}

// The branch that will be taken is not known yet. So this counts the operations for success, or the
// comparisons if there are none.
Use count_txn_keys(Inspection::Activity& activity, std::string_view txn, Clock::Steady now) {
  using etcdserverpb::RequestOp;
  using etcdserverpb::TxnRequest;
  Use use = Use::read;
  bool has_operations = false;
  for (wire::Reader reader{txn}; const auto field = reader.next();) {
    if (field->number != TxnRequest::kSuccessFieldNumber) continue;
    const auto op = wire::Reader{field->bytes}.next();
    if (!op || op->number >= RequestOp::kRequestTxnFieldNumber) continue;
    const bool reads = op->number == RequestOp::kRequestRangeFieldNumber;
    count_key(activity, key_field(op->bytes), reads ? Use::read : Use::write, now);
    if (!reads) use = Use::write;
    has_operations = true;
  }
  if (has_operations) return use;
  for (wire::Reader reader{txn}; const auto field = reader.next();) {
    if (field->number != TxnRequest::kCompareFieldNumber) continue;
    count_key(activity, bytes_field(field->bytes, etcdserverpb::Compare::kKeyFieldNumber), use,
              now);
  }
  return use;
}

// "ann@10.0.0.7", or the address alone. A client's connections differ only in their ports.
std::string client_name(const Services& services, const CallContext& caller) {
  const std::string& remote = caller.remote;
  const std::string host = remote == "@" ? "unix" : remote.substr(0, remote.rfind(':'));
  const auto who = caller_of(services, caller);
  return who && !who->username.empty() ? who->username + '@' + host : host;
}

}  // namespace

void count_activity(Services& services, const Method& method, const CallContext& caller,
                    std::string_view message) {
  if (services.inspection == nullptr || !services.inspection->activity) return;
  if (method.service != "etcdserverpb.KV" || method.name == "Compact") return;
  auto& activity = services.inspection->activity;
  ENSURE(activity.has_value());
  const Clock::Steady now = services.inspection->clock().now();
  if (now > activity->until) return activity.reset();
  Use use = method.name.starts_with("Range") ? Use::read : Use::write;
  if (method.name == "Txn") {
    use = count_txn_keys(*activity, message, now);
  } else {
    count_key(*activity, key_field(message), use, now);
  }
  activity->clients.add(client_name(services, caller), use, now);
}

}  // namespace quorate::v3
