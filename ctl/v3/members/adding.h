// What `member add` and `member replace` share.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <string>

#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {

// MemberAdd with the metadata that asks the leader to promote the learner. etcd ignores it.
Result<pb::MemberAddResponse> add_with_mark(Client& client, const pb::MemberAddRequest& request,
                                            Deadline deadline);

// The same, but first makes sure that every voter that responds would promote the learner.
Outcome<pb::MemberAddResponse> add_auto_promoted(Context& context,
                                                 const pb::MemberAddRequest& request);

// Prints the environment variables with which to start the member `id`.
void show_start_settings(std::ostream& out,
                         const google::protobuf::RepeatedPtrField<pb::Member>& members,
                         std::uint64_t id, const std::string& name, const std::string& peer_urls);

}  // namespace quorate::ctl::v3
