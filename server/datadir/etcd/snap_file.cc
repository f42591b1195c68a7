#include "server/datadir/etcd/snap_file.h"

#include <optional>

#include "common/crc32c.h"
#include "common/parse_message.h"
#include "common/wire.h"
#include "proto/raft.pb.h"
#include "server/datadir/etcd/records.h"
#include "server/raft/configuration.h"

namespace quorate::datadir::etcd {
namespace {

// The fields of etcd's snappb.Snapshot and walpb.Snapshot, which proto/ leaves out.
enum SnapFileField : std::uint32_t { kSnapChecksum = 1, kSnapData = 2 };
enum SnapRecordField : std::uint32_t { kSnapIndex = 1, kSnapTerm = 2, kSnapConfState = 3 };

// Nothing if the message is malformed or lacks the field.
std::optional<wire::Reader::Field> field_in(std::string_view message, std::uint32_t number) {
  std::optional<wire::Reader::Field> found;
  wire::Reader reader{message};
  while (const auto field = reader.next()) {
    if (field->number == number) found = field;
  }
  return reader.is_valid() ? found : std::nullopt;
}

// Requires: the configuration is not joint.
raftpb::ConfState to_message(const raft::ConfState& conf) {
  raftpb::ConfState message;
  for (const MemberId id : conf.voters) message.add_voters(id.value());
  for (const MemberId id : conf.learners) message.add_learners(id.value());
  return message;
}

}  // namespace

std::string snap_file_name(Index index, Term term) {
  return name_part(term.value()) + "-" + name_part(index.value()) + ".snap";
}

Result<SnapFile> parse_snap_file(std::string_view bytes) {
  const auto checksum = field_in(bytes, kSnapChecksum);
  const auto snapshot = field_in(bytes, kSnapData);
  if (!checksum || !snapshot || crc32c(0, snapshot->bytes) != checksum->value) {
    return Error{Code::data_loss, "it is truncated, or has a wrong checksum"};
  }
  const auto document = field_in(snapshot->bytes, raftpb::Snapshot::kDataFieldNumber);
  const auto meta_field = field_in(snapshot->bytes, raftpb::Snapshot::kMetadataFieldNumber);
  raftpb::SnapshotMetadata meta;
  if (!document || !meta_field || !parse_message(meta_field->bytes, meta)) {
    return Error{Code::data_loss, "it holds no snapshot"};
  }
  raft::ConfState conf;
  for (const std::uint64_t id : meta.conf_state().voters()) conf.voters.emplace_back(id);
  for (const std::uint64_t id : meta.conf_state().learners()) conf.learners.emplace_back(id);
  conf = raft::sorted(std::move(conf));
  if (meta.conf_state().voters_outgoing_size() > 0) {
    return Error{Code::data_loss,
                 "its member list is invalid: " + std::string{raft::kJointRefusal}};
  }
  if (!raft::check_conf(conf)) return Error{Code::data_loss, "its member list is invalid"};
  return SnapFile{{Index{meta.index()}, Term{meta.term()}, std::move(conf)}, document->bytes};
}

std::string encode_snap_file(const SnapFile& file) {
  raftpb::SnapshotMetadata meta;
  *meta.mutable_conf_state() = to_message(file.meta.conf);
  meta.set_index(file.meta.index.value());
  meta.set_term(file.meta.term.value());
  std::string snapshot;
  wire::append_bytes(raftpb::Snapshot::kDataFieldNumber, file.document, snapshot);
  wire::append_bytes(raftpb::Snapshot::kMetadataFieldNumber, meta.SerializeAsString(), snapshot);
  std::string bytes;
  wire::append_number(kSnapChecksum, std::uint64_t{crc32c(0, snapshot)}, bytes);
  wire::append_bytes(kSnapData, snapshot, bytes);
  return bytes;
}

std::string encode_snapshot_record(const raft::SnapshotMeta& meta) {
  std::string record;
  for (const auto& [field, value] :
       {std::pair{kSnapIndex, meta.index.value()}, {kSnapTerm, meta.term.value()}}) {
    wire::append_varint(wire::tag(field, wire::Type::varint), record);
    wire::append_varint(value, record);
  }
  if (meta.index != Index{}) {
    wire::append_bytes(kSnapConfState, to_message(meta.conf).SerializeAsString(), record);
  }
  return record;
}

}  // namespace quorate::datadir::etcd
