#include "tests/fuzz/random_messages.h"

#include <array>
#include <limits>
#include <string>

#include "proto/raft.pb.h"
#include "proto/raft_internal.pb.h"
#include "server/replica/apply/command.h"
#include "tests/fuzz/cluster_member.h"

namespace quorate::fuzz {
namespace {

using google::protobuf::FieldDescriptor;
using Proto = google::protobuf::Message;

template <class List>
auto one_of(const List& list, Rng& rng) {
  return list[rng.below(list.size())];
}

// Mostly below `usual`; now and then at the end of its range.
std::uint64_t some_number(Rng& rng, std::uint64_t usual) {
  constexpr auto kMost = std::numeric_limits<std::uint64_t>::max();
  constexpr std::array kEdges{kMost, kMost - 1, kMost / 2, kMost / 2 + 1};
  return rng.chance(1, 12) ? one_of(kEdges, rng) : rng.below(usual);
}

std::string some_text(Rng& rng) {
  constexpr std::array<std::string_view, 14> kTexts{"",     "a",       "b",
                                                    "root", {"\0", 1}, "3.5.0",
                                                    "/1/a", "/1/a/b",  "/0/members/2/attributes",
                                                    "PUT",  "POST",    "DELETE",
                                                    "QGET", "SYNC"};
  return std::string{one_of(kTexts, rng)};
}

void fill_message(Proto& message, Rng& rng, int depth);

void fill_field(Proto& message, const FieldDescriptor* field, Rng& rng, int depth) {
  const auto* fields = message.GetReflection();
  const std::uint64_t number = some_number(rng, 5);
  if (field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
    return fill_message(field->is_repeated() ? *fields->AddMessage(&message, field)
                                             : *fields->MutableMessage(&message, field),
                        rng, depth + 1);
  }
  // All other fields are numbers or bytes on the wire, where they may have any value.
  auto* raw = fields->MutableUnknownFields(&message);
  if (field->cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
    raw->AddLengthDelimited(field->number(), some_text(rng));
  } else {
    raw->AddVarint(field->number(), number);
  }
}

void fill_message(Proto& message, Rng& rng, int depth) {
  const auto* kind = message.GetDescriptor();
  for (int i = 0; i < kind->field_count() && depth < 6; ++i) {
    if (rng.chance(1, 2)) fill_field(message, kind->field(i), rng, depth);
  }
}

std::string any_request(Rng& rng) {
  etcdserverpb::InternalRaftRequest request;
  const auto* kind = request.GetDescriptor();
  request.mutable_header()->set_id(rng.next());
  const auto count = static_cast<std::uint64_t>(kind->field_count());
  // The first fields are the requests for keys and leases.
  const auto which = static_cast<int>(rng.below(rng.chance(1, 2) ? 12 : count));
  fill_field(request, kind->field(which), rng, 0);
  return request.SerializeAsString();
}

// An entry that cannot be decoded stops the member and wastes the rest of the input: keep it rare.
std::string some_request(Rng& rng) {
  while (true) {
    std::string request = any_request(rng);
    if (rng.chance(1, 100) || replica::decode_command(SharedBytes{request})) return request;
  }
}

std::string some_change(Rng& rng) {
  raftpb::ConfChange change;
  change.set_type(static_cast<raftpb::ConfChangeType>(rng.below(4)));
  change.set_node_id(rng.below(6));
  change.set_context("{\"id\":" + std::to_string(change.node_id()) +
                     (rng.chance(1, 4) ? ",\"isPromote\":true}" : "}"));
  return change.SerializeAsString();
}

raft::Entry some_entry(Term term, Index index, Rng& rng) {
  if (rng.chance(1, 8)) return {term, index};
  if (rng.chance(1, 5)) {
    return {term, index, raft::EntryType::conf_change, SharedBytes{some_change(rng)}};
  }
  return {term, index, raft::EntryType::normal, SharedBytes{some_request(rng)}};
}

std::vector<MemberId> some_members(Rng& rng, std::uint64_t count_max) {
  std::vector<MemberId> members(rng.below(count_max + 1));
  for (MemberId& member : members) member = MemberId{rng.below(5)};
  return members;
}

}  // namespace

raft::Message random_message(Rng& rng) {
  constexpr std::array kTypes{2, 3, 3, 3, 4, 4, 5, 6, 8, 9, 13, 14, 15, 16, 17, 18};
  raft::Message message{.type = static_cast<raft::MessageType>(one_of(kTypes, rng)),
                        .to = kFuzzedMember,
                        .from = MemberId{2 + rng.below(3)},
                        .term = Term{rng.chance(2, 3) ? 2 + rng.below(2) : some_number(rng, 6)},
                        .log_term = Term{rng.chance(1, 2) ? 2 : some_number(rng, 5)},
                        .index = Index{some_number(rng, 8)},
                        .commit = Index{some_number(rng, 8)},
                        .reject = rng.chance(1, 4),
                        .reject_hint = Index{some_number(rng, 8)}};
  if (rng.chance(1, 3))
    message.context = SharedBytes{rng.chance(1, 2) ? "CampaignTransfer" : some_text(rng)};
  for (std::uint64_t i = 1, count = rng.below(4); i <= count; ++i) {
    const Term term = rng.chance(3, 4) ? message.term : Term{some_number(rng, 6)};
    const Index index{rng.chance(7, 8) ? message.index.value() + i : some_number(rng, 8)};
    message.entries.push_back(some_entry(term, index, rng));
  }
  return message;
}

raft::Message random_snapshot_message(Rng& rng) {
  raft::Message message = random_message(rng);
  message.type = raft::MessageType::snapshot;
  raft::ConfState conf{{MemberId{1}, MemberId{2}, MemberId{3}}};
  if (rng.chance(1, 2)) {
    conf = {some_members(rng, 4), some_members(rng, 2), some_members(rng, 1), some_members(rng, 1),
            rng.chance(1, 4)};
  }
  message.snapshot = {Index{some_number(rng, 9)}, Term{some_number(rng, 5)}, conf};
  return message;
}

raft::Message random_commit(Rng& rng) {
  raft::Message message{.type = raft::MessageType::append,
                        .to = kFuzzedMember,
                        .from = MemberId{2},
                        .term = Term{2},
                        .log_term = Term{2},
                        .index = Index{3},
                        .commit = Index{4 + rng.below(12)}};
  for (Index index{4}; index <= message.commit; index = index.next()) {
    message.entries.push_back(some_entry(Term{2}, index, rng));
  }
  return message;
}

}  // namespace quorate::fuzz
