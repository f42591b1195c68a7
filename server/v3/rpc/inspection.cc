#include "server/v3/rpc/inspection.h"

#include <algorithm>
#include <string>
#include <utility>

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

void count_key(Inspection::Activity& activity, std::string_view key, Use use) {
  if (key.empty()) return;
  activity.prefixes.add(inspect::counted_prefix(key), inspect::load_of(use), activity.now);
}

// The branch that will be taken is not known yet. So this counts the operations for success, or the
// comparisons if there are none.
Use count_txn_keys(Inspection::Activity& activity, std::string_view txn) {
  using etcdserverpb::RequestOp;
  using etcdserverpb::TxnRequest;
  Use use = Use::read;
  bool has_operations = false;
  for (wire::Reader reader{txn}; const auto field = reader.next();) {
    if (field->number != TxnRequest::kSuccessFieldNumber) continue;
    const auto op = wire::Reader{field->bytes}.next();
    if (!op || op->number >= RequestOp::kRequestTxnFieldNumber) continue;
    const bool reads = op->number == RequestOp::kRequestRangeFieldNumber;
    count_key(activity, key_field(op->bytes), reads ? Use::read : Use::write);
    if (!reads) use = Use::write;
    has_operations = true;
  }
  if (has_operations) return use;
  for (wire::Reader reader{txn}; const auto field = reader.next();) {
    if (field->number != TxnRequest::kCompareFieldNumber) continue;
    count_key(activity, bytes_field(field->bytes, etcdserverpb::Compare::kKeyFieldNumber), use);
  }
  return use;
}

// Returns whether the request reads or writes.
Use count_keys(Inspection::Activity& activity, const Method& method, std::string_view message) {
  if (method.name == "Txn") return count_txn_keys(activity, message);
  const Use use = activity.uses[static_cast<std::size_t>(&method - methods().data())];
  if (method.service == "etcdserverpb.KV" && method.name != "Compact") {
    count_key(activity, key_field(message), use);
  }
  return use;
}

std::string user_of(const Services& services, const CallContext& caller) {
  auto who = caller_of(services, caller);
  return who ? std::move(who->username) : std::string{};
}

// A name that no user has may be a password in the wrong place.
std::string user_logging_in(const Services& services, std::string_view request) {
  const std::string name{bytes_field(request, etcdserverpb::AuthenticateRequest::kNameFieldNumber)};
  return services.replica.access().store().find_user(name) == nullptr ? std::string{} : name;
}

}  // namespace

std::string client_name(std::string_view user, std::string_view address) {
  std::string name{user};
  if (!name.empty()) name += '@';
  name += address == "@" ? "unix" : address.substr(0, address.rfind(':'));
  name.resize(std::min(name.size(), inspect::Busiest::kNameBytesMax));
  return name;
}

std::string user_of_request(const Services& services, const Method& method,
                            const CallContext& caller, std::string_view message) {
  if (method.name == "Authenticate") return user_logging_in(services, message);
  return user_of(services, caller);
}

Inspection::Activity* wanted_activity(const Services& services) {
  if (services.inspection == nullptr || !services.inspection->activity) return nullptr;
  auto& activity = services.inspection->activity;
  activity->now = services.inspection->clock().now();
  if (activity->now > activity->until) activity.reset();
  return activity ? &*activity : nullptr;
}

void count_request(Services& services, const Method& method, Call& call, std::string_view message) {
  Inspection::Activity* const activity = wanted_activity(services);
  if (activity == nullptr || method.name == "Activity") return;
  const Use use = count_keys(*activity, method, message);
  call.client = client_name(user_of_request(services, method, call.context(), message),
                            call.context().remote);
  activity->clients.add(call.client, inspect::load_of(use, message.size()), activity->now);
}

void count_response(Services& services, const Method& method, Call& call, std::size_t bytes) {
  Inspection::Activity* const activity = wanted_activity(services);
  if (activity == nullptr || method.name == "Activity") return;
  if (call.client.empty()) {
    call.client = client_name(user_of(services, call.context()), call.context().remote);
  }
  activity->clients.add(call.client, {.read_bytes = bytes}, activity->now);
}

void count_direct_read(Services& services, const Method& method, const CallContext& caller,
                       std::string_view message, std::size_t response_bytes) {
  Inspection::Activity* const activity = wanted_activity(services);
  if (activity == nullptr) return;
  const Use use = count_keys(*activity, method, message);
  activity->clients.add(client_name(user_of(services, caller), caller.remote),
                        inspect::load_of(use, message.size(), response_bytes), activity->now);
}

void name_client(const Services& services, Call& stream) {
  const std::string user = user_of(services, stream.context());
  if (!user.empty()) stream.client = client_name(user, stream.context().remote);
}

void count_stream_request(Services& services, const CallContext& caller) {
  Inspection::Activity* const activity = wanted_activity(services);
  if (activity == nullptr) return;
  activity->clients.add(client_name(user_of(services, caller), caller.remote),
                        inspect::load_of(Use::read), activity->now);
}

}  // namespace quorate::v3
