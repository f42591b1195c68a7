// One other member, with all connections to it and from it.
//
//   to it     StreamSender x 2    Raft's regular messages; the other member opens these streams
//             PostSender          messages that are large or have no stream yet
//             SnapshotSender      snapshots
//             LeaderClient        client requests that only the leader can serve
//             HashClient          requests for its hash and its position
//             Questions           notes about the uploads to a bucket
//             RoundTripProber     probes of its round-trip time and its clock
//   from it   StreamReceiver x 2  this member opens these streams
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "server/peer/base/addresses.h"
#include "server/peer/base/peer_status.h"
#include "server/peer/clients/hash_client.h"
#include "server/peer/clients/leader_client.h"
#include "server/peer/clients/round_trip_prober.h"
#include "server/peer/post_sender.h"
#include "server/peer/snapshot_sender.h"
#include "server/peer/stream_receiver.h"
#include "server/peer/stream_sender.h"

namespace quorate::peer {

// Thread: main.
class Peer {
 public:
  Peer(const Context& context, MemberId id, const std::vector<std::string>& urls,
       SnapshotStore& snapshots);

  void set_urls(const std::vector<std::string>& urls) { addresses_.set(urls); }
  void send(raft::Message message);
  [[nodiscard]] LeaderClient& questions() { return questions_; }
  [[nodiscard]] Questions& notes() { return notes_; }
  void ask_hash(const replica::HashQuery& query, replica::KvHashed done) {
    hasher_.ask(query, std::move(done));
  }
  void probe(replica::Probed done) { hasher_.probe(std::move(done)); }
  void ask_times(Revision from, replica::TimesTold done) {
    hasher_.ask_times(from, std::move(done));
  }
  // Serves a stream that the other member has opened to receive messages.
  [[nodiscard]] net::ResponderPtr attach(StreamKind kind, net::ExchangePtr exchange);

  [[nodiscard]] const PeerStatus& status() const { return status_; }
  // Raft works as long as one of these two is true.
  [[nodiscard]] bool has_outgoing_connection() const { return message_receiver_.is_open(); }
  [[nodiscard]] bool has_incoming_connection() const { return messages_.is_attached(); }
  [[nodiscard]] bool do_dials_fail() const { return addresses_.do_dials_fail(); }
  void count_received(std::size_t bytes) { status_.count_received(bytes); }
  void set_backend_format(std::string_view format) { status_.set_backend_format(format); }
  [[nodiscard]] std::optional<std::chrono::nanoseconds> round_trip() const {
    return prober_.round_trip();
  }

 private:
  Addresses addresses_;
  PeerStatus status_;
  StreamSender appends_;
  StreamSender messages_;
  PostSender posts_;
  SnapshotSender snapshot_;
  LeaderClient questions_;
  HashClient hasher_;
  Questions notes_;
  StreamReceiver append_receiver_;
  StreamReceiver message_receiver_;
  RoundTripProber prober_;
};

}  // namespace quorate::peer
