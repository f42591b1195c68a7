#include "server/v3/rpc/learner.h"

#include "common/wire.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

constexpr std::uint32_t kSerializable = 7;  // of RangeRequest

bool is_serializable_range(std::string_view range) {
  wire::Reader reader{range};
  bool found = false;
  while (const auto field = reader.next()) {
    if (field->number == kSerializable) found = field->value != 0;
  }
  return found;
}

bool is_for_learners(const Method& method, std::string_view message) {
  if (method.service == "etcdserverpb.Maintenance") {
    return method.name == "Status" || method.name == "Snapshot";
  }
  return method.service == "etcdserverpb.KV" && method.name == "Range" &&
         is_serializable_range(message);
}

}  // namespace

Status check_learner(const Services& services, const Method& method, const CallContext& context,
                     std::string_view message) {
  const auto* const self = services.replica.state().members().find(services.replica.config().id);
  if (self == nullptr || !self->is_learner || is_for_learners(method, message)) return {};
  // etcd's client tries another member only if it gets the code that its own version expects. Its
  // watches and keep-alives try another member after Unavailable in every version.
  const bool expects_new_code =
      context.version == ClientVersion::since_3_6 && method.kind != MethodKind::bidi_stream;
  return Error{expects_new_code ? Code::failed_precondition : Code::unavailable,
               "etcdserver: rpc not supported for learner"};
}

}  // namespace quorate::v3
