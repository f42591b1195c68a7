#include "server/v2/keys.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/json/writer.h"
#include "common/restored_term.h"
#include "server/http/text_handler.h"
#include "server/replica/base/errors.h"
#include "server/v2/body_call.h"
#include "server/v2/form.h"
#include "server/v2/guests.h"
#include "server/v2/key_request.h"
#include "server/v2/key_watch.h"
#include "server/v2/login.h"
#include "server/v2/respond.h"
#include "server/v2store/auth/access.h"
#include "server/v2store/auth/guests.h"
#include "server/v2store/event_json.h"
#include "server/v2store/namespaces.h"

namespace quorate::v2 {
namespace {

using v2store::Event;
using v2store::Failure;
using v2store::FailureCode;
using Way = KeyRequest::Way;

// A write is already applied when this error is sent. So the text says "timed out": clients know
// that such a write may have been applied.
constexpr std::string_view kNoCapacity =
    "etcdserver: request timed out, because other responses take all of --client-memory-bytes";
// A slice of a listing takes about a millisecond.
constexpr std::size_t kNodesPerSlice = 2000;
constexpr std::string_view kKeyMethods = "HEAD,GET,PUT,POST,DELETE";

bool may_have_form(std::string_view method) {
  return method == "PUT" || method == "POST";
}

// An error if the content type cannot be read.
Result<bool> has_form(const net::RequestHead& head) {
  if (!may_have_form(head.method)) return false;
  const std::string_view content_type = head.headers->find("content-type");
  if (content_type.empty()) return false;
  if (content_type == kFormType) return true;  // as nearly all clients write it
  const auto type = media_type(content_type);
  if (!type) return type.error();
  return *type == kFormType;
}

// No entry commits without a sole voter. If that has applied its whole log, it is up to date, and a
// read index would only cost time.
bool has_every_write(const replica::Replica& replica) {
  const raft::Node& node = replica.node();
  const auto& voters = node.conf_state().voters;
  return voters.size() == 1 && voters.front() == node.id() &&
         replica.applied() == node.last_index();
}

class KeyCall final : public BodyCall {
 public:
  KeyCall(Context& context, const net::RequestHead& head, std::string_view path,
          net::ExchangePtr exchange, http::CountedCall* counted)
      : BodyCall{context, std::move(exchange), may_have_form(head.method) ? kFormBytesMax : 0},
        method_{head.method},
        path_{path},
        query_{head.query},
        has_form_{has_form(head)},
        credentials_{head, audit()},
        counted_{counted} {
    describe(reads() ? "get" : (method_ == "DELETE" ? "delete" : "put"));
  }

  void on_writable() override {
    if (watch_ != nullptr) watch_->on_writable();
  }
  // An upload that waits needs its user's precedence before the body has arrived.
  void on_held(bool is_held) override {
    if (!is_held || exchange().holder().is_authenticated()) return;
    log_in(context(), {credentials_.authorization, credentials_.common_name},
           [self = Ptr{this}](const Login& login) { self->note_user(login); });
  }
  void on_cancelled() override {
    watch_ = nullptr;
    place_ = nullptr;
    BodyCall::on_cancelled();
  }

 private:
  using Ptr = boost::intrusive_ptr<KeyCall>;

  void serve(Body body) override {
    if (counted_ != nullptr) counted_->body_bytes = body.bytes.size();
    auto request = parse_key_request(method_, path_, form_of(body), context().clock.wall());
    if (!request) return respond(context(), exchange(), request.error());
    request_ = *std::move(request);
    if (request_.way == Way::watch) describe("watch");
    if (!needs_read_index()) return check_login();
    context().replica.reads().confirm(
        [self = Ptr{this}](const Status& confirmed) { self->caught_up(confirmed); });
  }

  // The login is checked after the read index, so that a refusal is not stale either.
  [[nodiscard]] bool needs_read_index() const {
    if (request_.way == Way::read) return !has_every_write(context().replica);
    return request_.way == Way::propose && may_have_missed_closing(context());
  }

  void caught_up(const Status& confirmed) {
    if (!exchange().is_open()) return;
    if (!confirmed) {
      const char* const advice = "; quorum=false reads this member's data, which may be stale";
      return fail(confirmed.error().message + (request_.way == Way::read ? advice : ""));
    }
    // Like a proposal that waits for a leader, a write is dropped once its client has gone.
    if (!reads() && is_abandoned()) return fail(replica::withdrawn().message);
    check_login();
  }

  [[nodiscard]] bool reads() const { return method_ == "GET" || method_ == "HEAD"; }

  void describe(std::string_view operation) const {
    if (AuditedExchange* const line = audit())
      line->describe(operation).text("key", path_.empty() ? "/" : path_);
  }

  void note_user(const Login& login) {
    if (!login || !*login || (*login)->is_guest()) return;
    exchange().holder().set_authenticated((*login)->name());
    if (counted_ != nullptr) counted_->user = (*login)->name();
  }

  [[nodiscard]] bool is_open_to_all() const {
    return !v2store::Access{context().v2_store()}.is_enabled() && serves_guests(context());
  }

  void check_login() {
    if (is_open_to_all()) {
      if (audit() == nullptr) return carry_out();
      return serve_anybody(context(), credentials_, [self = Ptr{this}] { self->carry_out(); });
    }
    log_in(context(), credentials_, [self = Ptr{this}](const Login& login) {
      if (!login) return respond_busy(self->context(), self->exchange(), login.error());
      self->note_user(login);
      const std::optional<Visitor>& visitor = *login;
      if (visitor && self->permits(*visitor)) return self->carry_out(*visitor);
      respond(self->context(), self->exchange(),
              {FailureCode::unauthorized, self->cause_of_denial(visitor), {}});
    });
  }

  // Recipes for etcd rely on its role guest, which may read all keys at first.
  [[nodiscard]] std::string cause_of_denial(const std::optional<Visitor>& visitor) const {
    const bool is_guest = visitor && visitor->is_guest();
    if ((!visitor || is_guest) && !serves_guests(context())) return std::string{kClosedToGuests};
    if (is_guest && reads() && v2store::has_guest_without_reads(context().v2_store())) {
      return "Insufficient credentials: the role guest may read no key. Log in, or let root run "
             "`quoratectl --v2 role grant guest --path '/*' --read`";
    }
    return "Insufficient credentials";
  }

  // As in Go, the body's parameters come first. A body that is not a form is ignored.
  [[nodiscard]] Form form_of(const Body& body) const {
    Form form;
    if (!has_form_) {
      form.fail(has_form_.error().message);
    } else if (*has_form_) {
      if (body.is_too_large) form.fail("http: POST too large");
      form.add(body.bytes);
    }
    form.add(query_);
    return form;
  }

  [[nodiscard]] bool permits(const Visitor& visitor) const {
    if (visitor.is_v3_root) return true;
    if (visitor.is_guest() && !serves_guests(context())) return false;
    using Kind = v2store::KeyUse::Kind;
    return v2store::Access{context().v2_store()}.permits(
        visitor.user, {reads() ? Kind::read : Kind::write, path_, request_.command.is_recursive});
  }

  void carry_out(const Visitor& visitor = {}) {
    if (request_.way == Way::watch) return watch(visitor);
    if (request_.way != Way::propose) {
      const auto node = context().v2_store().get(request_.command.key);
      return node ? finish_with(**node) : respond(context(), exchange(), node.error());
    }
    propose(std::move(request_.command),
            [self = Ptr{this}](const Result<replica::V2Outcome>& result) {
              self->finish_with(result);
            });
  }

  [[nodiscard]] KeyWatch::Permission permission_of(const Visitor& visitor) {
    using Permission = KeyWatch::Permission;
    if (is_open_to_all()) return Permission::granted;
    const auto now = look_up_again(context(), credentials_, visitor);
    if (!now) return Permission::ended;
    if (permits(*now)) return Permission::granted;
    return visitor.is_guest() ? Permission::ended : Permission::revoked;
  }

  void watch(const Visitor& visitor) {
    if (!exchange().is_open()) return;  // the client left while its password was checked
    if (is_ahead_after_restore()) return confirm_ahead();
    watch_ =
        new KeyWatch{context(), exchange(), [this, visitor] { return permission_of(visitor); }};
    watch_->start({.key = request_.command.key,
                   .is_recursive = request_.command.is_recursive,
                   .is_stream = request_.is_stream,
                   .since = request_.since});
  }

  [[nodiscard]] bool is_ahead_after_restore() {
    return request_.since > context().v2_store().index().next() &&
           is_recently_restored(context().replica.node().term(), context().clock.wall());
  }

  // The index is from the history that the restore has lost, unless this member only lags. The
  // users may change while it catches up.
  void confirm_ahead() {
    context().replica.reads().confirm([this, self = Ptr{this}](const Status& confirmed) {
      if (!exchange().is_open()) return;
      if (!confirmed) return fail(confirmed.error().message);
      if (!is_ahead_after_restore()) return check_login();
      respond(context(), exchange(),
              {FailureCode::history_cleared, "the requested index is from before a restore",
               context().v2_store().index()});
    });
  }

  void finish_with(const Result<replica::V2Outcome>& result) {
    AuditedExchange* const line = audit();
    if (line != nullptr && result && *result && (*result)->event) line->applied(*(*result)->event);
    if (line != nullptr && !result) line->await_late(context().replica.proposer());
    if (!exchange().is_open()) return;
    if (!result) return fail(result.error().message);
    const auto& outcome = *result;
    if (!outcome) return respond(context(), exchange(), outcome.error());
    if (outcome->node != nullptr) return finish_with(*outcome->node);
    finish_with(outcome->event);
  }

  // The tree may change while a read waits for the budget, so the read starts again. It then sees a
  // later state, which is also valid for a linearizable read.
  void finish_with(const v2store::Node& node) {
    std::size_t bytes = 0;
    if (const v2store::Directory* const directory = as_directory(node)) {
      auto size = std::make_unique<v2store::ListingSize>(tree(), *directory, listing());
      if (!size->advance(kNodesPerSlice)) return measure(path_of(node), std::move(size));
      bytes = size->bytes();
    } else {
      bytes = text_bytes(node, listing());
    }
    if (has_capacity_for_response(context(), exchange(), bytes)) return send(node, bytes);
    await_capacity(bytes, [this, key = path_of(node)] {
      const auto now = context().v2_store().get(key);
      if (!now) return respond(context(), exchange(), now.error());
      send(**now, text_bytes(**now, listing()));
    });
  }

  // ---- A large directory is measured in slices, waits for the budget, and is written in slices.

  void later(Callback<void()> slice) {
    context().replica.later([self = Ptr{this}, slice = std::move(slice)]() mutable {
      if (!self->exchange().is_open()) return;
      self->exchange().holder().works();
      slice();
    });
  }

  void measure(std::string key, std::unique_ptr<v2store::ListingSize> size) {
    later([this, key = std::move(key), size = std::move(size)]() mutable {
      if (!size->advance(kNodesPerSlice)) return measure(std::move(key), std::move(size));
      const std::size_t bytes = size->bytes();
      await_capacity(bytes, [this, key, bytes] { list(key, bytes); });
    });
  }

  void list(const std::string& key, std::size_t bytes) {
    const v2store::Node* const node = tree().find(key);
    if (node == nullptr)
      return respond(context(), exchange(), context().v2_store().get(key).error());
    if (!node->is_directory) return send(*node, text_bytes(*node, listing()));
    write(std::make_unique<v2store::LongListing>(tree(), *as_directory(*node), listing(),
                                                 context().clock.wall(), v2store::kKeys, bytes),
          context().v2_store().index(), context().response_budget.charge(bytes));
  }

  void write(std::unique_ptr<v2store::LongListing> text, v2store::EventIndex index,
             http::ResponseBudget::Share share) {
    later([this, text = std::move(text), index, share = std::move(share)]() mutable {
      if (text->advance(kNodesPerSlice)) return send(200, index, text->take_text());
      write(std::move(text), index, std::move(share));
    });
  }

  [[nodiscard]] const v2store::Tree& tree() const { return context().v2_store().tree(); }

  void finish_with(const v2store::EventPtr& event) {
    if (request_.is_short && !event->is_removal()) {
      return send(*event, json::Object{}.add("action", name_of(event->action)).text());
    }
    const std::size_t bytes = text_bytes(*event);
    if (has_capacity_for_response(context(), exchange(), bytes))
      return send(*event, event_text(*event));
    await_capacity(bytes, [this, event] { send(*event, event_text(*event)); });
  }

  void await_capacity(std::size_t bytes, Callback<void()> go_on) {
    place_ = context().response_budget.wait(
        exchange().holder(), bytes,
        [this, go_on = std::move(go_on)](http::ResponseBudget::Share /*share*/) mutable {
          const Ptr self{this};
          go_on();
        },
        [this] {
          const Ptr self{this};
          fail(std::string{kNoCapacity});
        });
  }

  [[nodiscard]] v2store::Listing listing() const {
    using v2store::Listing;
    return request_.command.is_recursive ? Listing::everything_below : Listing::children;
  }

  void send(const v2store::Node& node, std::size_t bytes) {
    std::string body;
    body.reserve(bytes);
    append_get_event(node, listing(), context().clock.wall(), v2store::kKeys, body);
    send(200, context().v2_store().index(), std::move(body));
  }
  void send(const Event& event, std::string body) {
    send(event.is_creation() ? 201 : 200, event.index(), std::move(body));
  }
  void send(int status, v2store::EventIndex index, std::string body) {
    body += '\n';
    exchange().respond(status, Head{context()}.add_index(index).add_raft(context()),
                       std::move(body));
  }
  void fail(std::string cause) {
    respond(context(), exchange(), {FailureCode::raft_internal, std::move(cause), {}});
  }

  std::string method_;
  std::string path_;
  std::string query_;
  Result<bool> has_form_;
  Credentials credentials_;
  http::CountedCall* counted_;  // lives as long as the exchange; null while nobody asks
  KeyRequest request_;
  boost::intrusive_ptr<KeyWatch> watch_;
  std::unique_ptr<http::ResponseBudget::Place> place_;  // while the response waits for memory
};

bool is_known(std::string_view method) {
  return method == "GET" || method == "HEAD" || method == "DELETE" || may_have_form(method);
}

}  // namespace

net::ResponderPtr open_keys(Context& context, const net::RequestHead& head, std::string_view path,
                            net::ExchangePtr exchange, http::CountedCall* counted) {
  if (!is_known(head.method)) return http::open_wrong_method(std::move(exchange), kKeyMethods);
  return new KeyCall{context, head, path, std::move(exchange), counted};
}

}  // namespace quorate::v2
