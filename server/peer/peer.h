// One other member: all ways to it and from it.
//
//   to it     StreamSender x 2    what Raft sends all the time; the member opens these streams
//             PostSender          what is large, or has no stream yet
//             SnapshotSender      the whole state
//             LeaderClient         what clients want to know, while it leads
//   from it   StreamReceiver x 2  this member opens these
//   beside    Prober
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "server/peer/addresses.h"
#include "server/peer/clients/hash_client.h"
#include "server/peer/clients/leader_client.h"
#include "server/peer/clients/prober.h"
#include "server/peer/peer_status.h"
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
  void ask_hash(Revision at, replica::KvHashed done) { hasher_.ask(at, std::move(done)); }
  void probe(replica::Probed done) { hasher_.probe(std::move(done)); }
  // The member opens a stream to take messages from.
  [[nodiscard]] net::ResponderPtr attach(StreamKind kind, net::ExchangePtr exchange);

  [[nodiscard]] const PeerStatus& status() const { return status_; }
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
  StreamReceiver append_receiver_;
  StreamReceiver message_receiver_;
  Prober prober_;
};

}  // namespace quorate::peer
