// Sends Raft's messages to the other members and receives theirs. Uses etcd's peer protocol, so
// that etcd members and Quorate members understand each other.
//
//   replica --send()--> Transport --> Peer --> connections
//   replica <--PeerListener--------- Peer <-- connections, RaftHandlers
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/text/url.h"
#include "server/membership/members.h"
#include "server/peer/base/context.h"
#include "server/peer/peer.h"
#include "server/peer/snapshots.h"

namespace quorate::peer {

inline constexpr char kNotesPath[] = "/quorate/backup-notes";
inline constexpr char kLinksPath[] = "/quorate/links";
inline constexpr char kHasNoPeers[] = "this member is a cluster by itself, and serves no peer";
inline constexpr std::size_t kNoteBytesMax = 64 * 1024;

// Thread: main. The loop, the clock, the listener, the store and the metrics outlive it.
class Transport final : public replica::PeerPort, private Reports {
 public:
  Transport(EventLoop& loop, const Clock& clock, const Log& log, Identity me, Options options,
            replica::PeerListener& listener, SnapshotStore& snapshots, metrics::Network& metrics);
  ~Transport() override;

  // Connects to new members, and disconnects from removed ones.
  void set_members(const membership::Members& members) override;
  // Messages to unknown members are dropped.
  void send(std::vector<raft::Message> messages) override;
  void renew_lease(MemberId leader, LeaseId id, replica::LeaseRenewed done) override;
  void look_up_lease(MemberId leader, LeaseId id, replica::LeaseFound done) override;
  void promote_member(MemberId leader, MemberId id, replica::MembersChanged done) override;
  void ask_hash(MemberId member, const replica::HashQuery& query, replica::KvHashed done) override;
  void probe(MemberId member, replica::Probed done) override;
  void ask_times(MemberId member, Revision from, replica::TimesTold done) override;

  // Members with --backup-url tell each other about their uploads. `done` gets an empty text if the
  // member gives no note within a second. It is never called if the member is unknown.
  void exchange_notes(MemberId member, std::string note, Callback<void(std::string_view)> done);
  using NoteResponder = std::function<std::string(std::string_view)>;
  void respond_to_notes(NoteResponder responder) { note_responder_ = std::move(responder); }

  // Called when a member of this cluster posts a message for another member ID to this machine.
  using Misaddressed = std::function<void(const std::vector<Url>& sender_urls)>;
  void on_misaddressed(Misaddressed callback) { misaddressed_ = std::move(callback); }

  // Like exchange_notes(), for GET /members/condition (server/v3/services/inspect/condition.h).
  void ask_condition(MemberId member, Callback<void(std::string_view)> done);
  // The same for GET /members/readiness (server/v3/handlers/peer_handlers.h).
  void ask_readiness(MemberId member, Callback<void(std::string_view)> done);
  // The same for GET kLinksPath (server/membership/leader_links.h).
  void ask_links(MemberId member, Callback<void(std::string_view)> done);
  using LinksResponder = std::function<std::string()>;
  void respond_with_links(LinksResponder responder) { links_responder_ = std::move(responder); }

  struct PeerState {
    MemberId id;
    std::optional<EventLoop::Instant> active_since;  // nothing while it cannot be reached
    std::optional<std::chrono::nanoseconds> round_trip;
    std::string version;  // empty until the member reports it
    bool has_outgoing_connection = false;
    bool has_incoming_connection = false;
    bool do_dials_fail = false;  // see Addresses::do_dials_fail()
  };
  [[nodiscard]] std::vector<PeerState> peers() const;

  [[nodiscard]] const Traffic& traffic() const { return traffic_; }

  // ---- For the handlers of the peer port

  [[nodiscard]] const Context& context() const { return context_; }
  [[nodiscard]] SnapshotStore& snapshots() { return snapshots_; }
  [[nodiscard]] const NoteResponder& note_responder() const { return note_responder_; }
  [[nodiscard]] const LinksResponder& links_responder() const { return links_responder_; }
  [[nodiscard]] const Misaddressed& misaddressed() const { return misaddressed_; }
  [[nodiscard]] Peer* find(MemberId id);  // null unless `id` is another member
  [[nodiscard]] bool is_removed(MemberId id) const { return members_.is_removed(id); }
  // True if the member list holds exactly this member. Any sender is then a stranger.
  [[nodiscard]] bool is_alone() const { return members_.size() == 1 && peers_.empty(); }
  // Notes the URLs of an unknown sender, so that Raft can respond to it. A member that lags may not
  // know of a new member yet.
  void meet(MemberId id, const std::vector<std::string>& urls);

 private:
  // A sender that is not in this member's list of members: see meet().
  struct UnknownPeer {
    UnknownPeer(const Context& context, MemberId id, const std::vector<std::string>& urls)
        : addresses{context, urls}, status{context, id}, posts{context, id, addresses, status} {}
    Addresses addresses;
    PeerStatus status;
    PostSender posts;
  };

  void ask_briefly(MemberId member, http::Request request, Callback<void(std::string_view)> done);
  void lost(MemberId peer) override;
  void removed() override;
  void report_later();
  void show_as_known(MemberId id, double value);
  template <class Value>
  void destroy_later(std::unique_ptr<Value> value);

  Traffic traffic_;
  Context context_;
  SnapshotStore& snapshots_;
  membership::Members members_;
  std::map<MemberId, std::unique_ptr<Peer>> peers_;
  std::map<MemberId, std::unique_ptr<UnknownPeer>> unknown_peers_;
  std::set<MemberId> lost_;  // not yet reported
  NoteResponder note_responder_;
  LinksResponder links_responder_;
  Misaddressed misaddressed_;
  bool is_removed_ = false;
  Timer report_;
  Timer departure_;  // set once this member is removed
};

}  // namespace quorate::peer
