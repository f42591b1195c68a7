// Our readers and writers of protobuf's wire format, compared with the library. If both accept the
// bytes, they must read the same values. The target `hostile` compares the parser of puts.
#include <google/protobuf/unknown_field_set.h>

#include "common/parse_message.h"
#include "common/wire.h"
#include "proto/kv.pb.h"
#include "proto/lease.pb.h"
#include "proto/raft.pb.h"
#include "server/lease/record.h"
#include "server/mvcc/key_value.h"
#include "server/mvcc/stored_form.h"
#include "server/peer/wire/message_codec.h"
#include "server/replica/propose/pin.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {
namespace {

using google::protobuf::UnknownField;
using google::protobuf::UnknownFieldSet;

std::string serialized(const UnknownFieldSet& fields) {
  std::string bytes;
  ENSURE(fields.SerializeToString(&bytes));
  return bytes;
}

void compare_fields(std::string_view bytes) {
  UnknownFieldSet ours;
  wire::Reader reader{bytes};
  while (const auto field = reader.next()) {
    const auto number = static_cast<int>(field->number);
    if (field->type == wire::Type::varint) ours.AddVarint(number, field->value);
    if (field->type == wire::Type::fixed64) ours.AddFixed64(number, field->value);
    if (field->type == wire::Type::fixed32)
      ours.AddFixed32(number, static_cast<std::uint32_t>(field->value));
    if (field->type == wire::Type::bytes)
      ours.AddLengthDelimited(number, std::string{field->bytes});
  }
  UnknownFieldSet theirs;
  if (!theirs.ParseFromString(std::string{bytes})) return;
  if (!reader.is_valid()) {
    // The library drops the high bits of a tag or a size, but it never writes any.
    ENSURE(serialized(theirs) != bytes);
    return;
  }
  for (int i = theirs.field_count(); i-- > 0;) {
    if (theirs.field(i).type() == UnknownField::TYPE_GROUP) theirs.DeleteSubrange(i, 1);
  }
  ENSURE(serialized(ours) == serialized(theirs));
}

void compare_key_value(std::string_view bytes) {
  mvccpb::Event event;
  mvccpb::KeyValue& theirs = *event.mutable_kv();
  const bool is_parsed = parse_message(bytes, theirs);
  mvcc::Row::Fields fields;
  fields.revision.main = Revision{theirs.mod_revision()};
  std::string key;
  mvcc::append_stored_key(fields, key);
  const auto ours = mvcc::parse_stored(key, bytes);
  if (!ours || !is_parsed) return;
  theirs.DiscardUnknownFields();
  const auto row = mvcc::RowPtr::make(ours->fields, ours->key, ours->value);
  std::string stored;
  mvcc::append_stored_value(*row, stored);
  ENSURE(stored == theirs.SerializeAsString());
  std::string sent;
  mvcc::append_key_value(mvccpb::Event::kKvFieldNumber, *row, mvcc::Values::with, sent);
  ENSURE(sent == event.SerializeAsString());
}

void compare_lease(std::string_view bytes) {
  leasepb::Lease theirs;
  const bool is_parsed = parse_message(bytes, theirs);
  const auto ours = lease::parse_record(lease::removed(LeaseId{theirs.id()}).key, bytes);
  theirs.DiscardUnknownFields();
  if (ours && is_parsed) ENSURE(lease::stored(*ours).value == theirs.SerializeAsString());
}

raft::SnapshotMeta meta_of(const raftpb::SnapshotMetadata& meta) {
  const auto ids = [](const auto& all) { return std::vector<MemberId>(all.begin(), all.end()); };
  const raftpb::ConfState& conf = meta.conf_state();
  return {Index{meta.index()},
          Term{meta.term()},
          {ids(conf.voters()), ids(conf.learners()), ids(conf.voters_outgoing()),
           ids(conf.learners_next()), conf.auto_leave()}};
}

void ensure_same_message(const peer::ParsedMessage& ours, const raftpb::Message& theirs) {
  raft::Message expected{.type = static_cast<raft::MessageType>(theirs.type()),
                         .to = MemberId{theirs.to()},
                         .from = MemberId{theirs.from()},
                         .term = Term{theirs.term()},
                         .log_term = Term{theirs.logterm()},
                         .index = Index{theirs.index()},
                         .commit = Index{theirs.commit()},
                         .reject = theirs.reject(),
                         .reject_hint = Index{theirs.rejecthint()},
                         .context = SharedBytes{theirs.context()}};
  for (const raftpb::Entry& entry : theirs.entries()) {
    expected.entries.push_back({Term{entry.term()}, Index{entry.index()},
                                static_cast<raft::EntryType>(entry.type()),
                                SharedBytes{entry.data()}});
  }
  if (ours.message->snapshot) expected.snapshot = meta_of(theirs.snapshot().metadata());
  // The library does not know the type of a pinned proposal.
  if (replica::is_pinned(*ours.message)) expected.type = raft::MessageType::propose;
  ENSURE(ours.message == expected);
  ENSURE(ours.document == theirs.snapshot().data());
}

void compare_raft_message(std::string_view bytes) {
  const auto ours = peer::parse_raft_message(bytes);
  if (!ours || !ours->message) return;
  raftpb::Message theirs;
  if (parse_message(bytes, theirs)) ensure_same_message(*ours, theirs);
  std::string written;
  peer::append_message(*ours->message, ours->document, written);
  ENSURE(parse_message(written, theirs));
  ensure_same_message(*ours, theirs);
}

void check_protobuf(std::string_view bytes) {
  compare_fields(bytes);
  compare_key_value(bytes);
  compare_lease(bytes);
  compare_raft_message(bytes);
}

}  // namespace

Target protobuf_target() {
  print_no_parse_errors();
  std::vector<std::string> seeds{*lease::stored({LeaseId{-7}, 60, 30}).value,
                                 "\xa3\x06\x08\x01\xa4\x06\xad\x06gggg\xa9\x06hhhhhhhh"};
  mvcc::append_stored_value({{}, {Revision{300}}, Revision{2}, 5, LeaseId{-7}}, "key", "value",
                            seeds.emplace_back());
  raft::Message message{.to = MemberId{1}, .from = MemberId{2}, .term = Term{3}};
  message.entries.push_back({Term{3}, Index{400}, raft::EntryType::normal, SharedBytes{"data"}});
  peer::append_message(message, seeds.emplace_back());
  message.type = raft::MessageType::propose;
  replica::set_pin(message, {Term{3}, 4, 5, 6});
  peer::append_message(message, seeds.emplace_back());
  message.type = raft::MessageType::snapshot;
  message.snapshot = {Index{9}, Term{2}, {{MemberId{1}, MemberId{2}}, {MemberId{3}}}};
  peer::append_message(message, "{}", seeds.emplace_back());
  return {check_protobuf, seeds};
}

}  // namespace quorate::fuzz
