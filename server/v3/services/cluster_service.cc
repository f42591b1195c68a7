#include "server/v3/services/cluster_service.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/etcd_error.h"
#include "common/text/comma_list.h"
#include "common/text/url.h"
#include "common/text/utf8.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/rpc/v2_root.h"

namespace quorate::v3 {
namespace {

// The response headers of this service carry no revision.
void fill_cluster_header(const Services& services, etcdserverpb::ResponseHeader& out) {
  fill_header(services.header_at(Revision{}), out);
}

// A member's name and URLs come from flags, which may hold any bytes. Clients reject a response
// with a string that is not UTF-8.
void fill_member(const membership::Member& member, etcdserverpb::Member& out) {
  out.set_id(member.id.value());
  out.set_name(mend_utf8(member.name));
  for (const auto& url : member.peer_urls) out.add_peerurls(mend_utf8(url));
  for (const auto& url : member.client_urls) out.add_clienturls(mend_utf8(url));
  out.set_islearner(member.is_learner);
}

using membership::Member;
using MembersResult = Result<std::vector<Member>>;

// Sorts the URLs: they are stored in that order, and the member's id is computed from them.
template <class Request>
Result<std::vector<Url>> parse_peer_urls(const Request& request) {
  if (request.peerurls().empty()) return etcd_error::kBadMemberUrls();
  std::vector<Url> urls;
  for (const auto& text : request.peerurls()) {
    auto url = Url::parse(trimmed(text));
    if (!url) return etcd_error::kBadMemberUrls();
    urls.push_back(std::move(*url));
  }
  std::sort(urls.begin(), urls.end());
  return urls;
}

// This check comes before that of the URLs. So an empty request with the header tells a client
// whether this server knows the header, and changes nothing on any server.
Result<membership::MemberKind> kind_of(const etcdserverpb::MemberAddRequest& request,
                                       const CallContext& context) {
  using membership::MemberKind;
  if (!context.auto_promote) return request.islearner() ? MemberKind::learner : MemberKind::voter;
  if (request.islearner()) return MemberKind::auto_promoted_learner;
  return Error{Code::invalid_argument,
               "quorate-auto-promote applies only to a learner; also set isLearner"};
}

// Returns a callback that responds with the member list, or with the error of the change.
template <class Response>
auto respond_with_members(Services& services, const CallPtr& call) {
  return [&services, call](MembersResult members) {
    if (!members) return call->fail(members.error());
    Response response;
    fill_cluster_header(services, *response.mutable_header());
    for (const auto& member : *members) fill_member(member, *response.add_members());
    call->send(Reply{response});
  };
}

// The response has the new member in its own field and in the list.
void respond_to_member_add(const Services& services, Call& call, const std::vector<Member>& members,
                           const std::vector<std::string>& peer_urls) {
  etcdserverpb::MemberAddResponse response;
  fill_cluster_header(services, *response.mutable_header());
  for (const auto& member : members) {
    if (member.peer_urls == peer_urls) {
      fill_member(member, *response.mutable_member());
      if (call.audit != nullptr) call.audit->added(member.id);
    }
    fill_member(member, *response.add_members());
  }
  call.send(Reply{response});
}

void respond_to_member_list(const Services& services, Call& call) {
  if (!permit(services, call, auth::Action::list_members)) return;
  etcdserverpb::MemberListResponse response;
  fill_cluster_header(services, *response.mutable_header());
  for (const auto& member : services.replica.state().members().list()) {
    fill_member(member, *response.add_members());
  }
  call.send(Reply{response});
}

void add_member(Services& services, const CallPtr& call,
                const etcdserverpb::MemberAddRequest& request) {
  const auto kind = kind_of(request, call->context());
  if (!kind) return call->fail(kind.error());
  const auto urls = parse_peer_urls(request);
  if (!urls) return call->fail(urls.error());
  // The leader sends all data to the new address.
  require_v2_root(services, call, [&services, call, urls = *urls, kind = *kind] {
    services.replica.members().add(
        urls, kind, [&services, call, peer_urls = url_texts(urls)](MembersResult members) {
          if (!members) return call->fail(members.error());
          respond_to_member_add(services, *call, *members, peer_urls);
        });
    call->own_last_proposal(services.replica);
  });
}

void remove_member(Services& services, const CallPtr& call,
                   const etcdserverpb::MemberRemoveRequest& request) {
  const MemberId id{request.id()};
  services.replica.members().remove(id, [&services, call, id](MembersResult members) {
    // The leader stops sending to a member once it has applied the removal. So a follower that
    // removes itself may learn of the success only from the other members' rejections.
    if (!members && services.is_removed && id == services.replica.config().id) {
      members = services.replica.state().members().list();
      std::erase_if(*members, [id](const Member& member) { return member.id == id; });
    }
    respond_with_members<etcdserverpb::MemberRemoveResponse>(services, call)(std::move(members));
  });
  call->own_last_proposal(services.replica);
}

void update_member(Services& services, const CallPtr& call,
                   const etcdserverpb::MemberUpdateRequest& request) {
  const auto urls = parse_peer_urls(request);
  if (!urls) return call->fail(urls.error());
  require_v2_root(services, call, [&services, call, urls = *urls, id = MemberId{request.id()}] {
    services.replica.members().update(
        id, url_texts(urls),
        respond_with_members<etcdserverpb::MemberUpdateResponse>(services, call));
    call->own_last_proposal(services.replica);
  });
}

void promote_member(Services& services, const CallPtr& call,
                    const etcdserverpb::MemberPromoteRequest& request) {
  services.replica.members().promote(
      MemberId{request.id()},
      respond_with_members<etcdserverpb::MemberPromoteResponse>(services, call));
  call->own_last_proposal(services.replica);
}

template <class Request>
void change_members(Services& services, const CallPtr& call, std::string_view message,
                    void (*carry_out)(Services&, const CallPtr&, const Request&)) {
  Request request;
  if (!parse_or_fail(message, *call, request)) return;
  permit_change(services, call, auth::Action::change_members,
                [&services, call, request, carry_out] { carry_out(services, call, request); });
}

}  // namespace

void cluster_member_add(Services& services, const CallPtr& call, std::string_view message) {
  change_members(services, call, message, add_member);
}

void cluster_member_remove(Services& services, const CallPtr& call, std::string_view message) {
  change_members(services, call, message, remove_member);
}

void cluster_member_update(Services& services, const CallPtr& call, std::string_view message) {
  change_members(services, call, message, update_member);
}

void cluster_member_promote(Services& services, const CallPtr& call, std::string_view message) {
  change_members(services, call, message, promote_member);
}

void cluster_member_list(Services& services, const CallPtr& call, std::string_view message) {
  etcdserverpb::MemberListRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (!request.linearizable()) return respond_to_member_list(services, *call);
  services.replica.reads().confirm([&services, call](Status status) {
    if (!status) return call->fail(status.error());
    respond_to_member_list(services, *call);
  });
}

}  // namespace quorate::v3
