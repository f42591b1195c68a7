#include "server/v3/rpc/call.h"

#include "common/text/utf8.h"
#include "common/text/version_number.h"
#include "server/replica/replica.h"
#include "server/v3/rpc/audit.h"

namespace quorate::v3 {

ClientVersion client_version_of(std::string_view text) {
  if (text.empty()) return ClientVersion::before_3_6;
  if (!is_utf8(text)) return ClientVersion::invalid;
  const auto version = parse_version_number<unsigned>(text);
  const bool is_new = version && std::pair{version->major, version->minor} >= std::pair{3u, 6u};
  return is_new ? ClientVersion::since_3_6 : ClientVersion::before_3_6;
}

Call::Call() = default;
Call::~Call() = default;

void Call::close_down(const Error& end) {
  if (stats != nullptr) std::exchange(stats, nullptr)->finish(context_);
  if (audit != nullptr) audit->ended(end);
  unlink();
  cancelled_ = nullptr;
  writable_ = nullptr;
}

void Call::own_last_proposal(replica::Replica& replica) {
  // A refused proposal has already ended the call. last_proposed() may then belong to another call.
  if (!is_open()) return;
  replica_ = &replica;
  proposal_ = replica.proposer().last_proposed();
}

void Call::withdraw_proposal() {
  if (replica_ != nullptr) std::exchange(replica_, nullptr)->proposer().withdraw(proposal_);
}

}  // namespace quorate::v3
