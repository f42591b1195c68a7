#include "server/v2/keys.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "server/http/text_page.h"
#include "server/keyspace/auth/access.h"
#include "server/keyspace/event_json.h"
#include "server/keyspace/namespaces.h"
#include "server/v2/answer.h"
#include "server/v2/body_call.h"
#include "server/v2/form.h"
#include "server/v2/key_request.h"
#include "server/v2/login.h"

namespace quorate::v2 {
namespace {

using keyspace::Event;
using keyspace::Failure;
using keyspace::FailureCode;
using Way = KeyRequest::Way;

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

class KeyCall final : public BodyCall, keyspace::WatchPort, Wait {
 public:
  KeyCall(Context& context, const net::RequestHead& head, std::string_view path,
          net::ExchangePtr exchange)
      : BodyCall{context, std::move(exchange), may_have_form(head.method) ? kFormBytesMax : 0},
        method_{head.method},
        path_{path},
        query_{head.query},
        has_form_{has_form(head)},
        credentials_{head} {}

  void on_writable() override {
    if (watch_ != nullptr) watch_->resume();
  }
  void on_cancelled() override { watch_.reset(); }

 private:
  using Ptr = boost::intrusive_ptr<KeyCall>;

  void serve(Body body) override {
    auto request = parse_key_request(method_, path_, form_of(body), context().clock.wall());
    if (!request) return respond(context(), exchange(), request.error());
    request_ = *std::move(request);
    if (!keyspace::Access{context().keyspace()}.is_enabled()) return carry_out();
    log_in(context(), credentials_, [self = Ptr{this}](const std::optional<Visitor>& visitor) {
      if (visitor && self->permits(*visitor)) return self->carry_out();
      respond(self->context(), self->exchange(),
              {FailureCode::unauthorized, "Insufficient credentials", {}});
    });
  }

  // Go reads the body first. What is no form is passed over.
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
    using Kind = keyspace::KeyUse::Kind;
    const bool reads = method_ == "GET" || method_ == "HEAD";
    return keyspace::Access{context().keyspace()}.permits(
        visitor.user, {reads ? Kind::read : Kind::write, path_, request_.command.is_recursive});
  }

  void carry_out() {
    if (request_.way == Way::watch) return watch();
    if (request_.way == Way::read) {
      const auto node = context().keyspace().get(request_.command.key);
      return node ? answer(**node) : respond(context(), exchange(), node.error());
    }
    context().replica().propose(std::move(request_.command),
                                [self = Ptr{this}](const Result<replica::KeyspaceOutcome>& result) {
                                  self->answer(result);
                                });
  }

  void answer(const Result<replica::KeyspaceOutcome>& result) {
    if (!result) {
      return respond(context(), exchange(),
                     {FailureCode::raft_internal, result.error().message, {}});
    }
    const auto& outcome = *result;
    if (!outcome) return respond(context(), exchange(), outcome.error());
    if (outcome->node != nullptr) return answer(*outcome->node);
    answer(*outcome->event);
  }

  void answer(const keyspace::Node& node) {
    using keyspace::Listing;
    const auto listing =
        request_.command.is_recursive ? Listing::everything_below : Listing::children;
    std::string body;
    append_get_event(node, listing, context().clock.wall(), keyspace::kKeys, body);
    send(200, context().keyspace().index(), std::move(body));
  }

  void answer(const Event& event) {
    std::string body;
    const std::size_t previous_bytes = event.previous ? event.previous->value.size() : 0;
    body.reserve(300 + 2 * event.key.size() + event.node.value.size() + previous_bytes);
    if (request_.is_short && !event.is_removal()) {
      body.append(R"({"action":")").append(name_of(event.action)).append("\"}");
    } else {
      append_event(event, keyspace::kKeys, body);
    }
    send(event.is_creation() ? 201 : 200, event.index(), std::move(body));
  }

  void send(int status, keyspace::EventIndex index, std::string body) {
    body += '\n';
    exchange().respond(status, Head{context()}.add_index(index).add_raft(context()),
                       std::move(body));
  }

  // ---- Watching

  void watch() {
    const keyspace::WatchRequest wanted{.key = request_.command.key,
                                        .is_recursive = request_.command.is_recursive,
                                        .is_stream = request_.is_stream,
                                        .since = request_.since};
    auto watch = context().keyspace().watch(wanted, *this);
    if (!watch) return respond(context(), exchange(), watch.error());
    watch_ = *std::move(watch);
    context().waits.add(*this);
    // The client waits for the head: only then it knows that nothing will escape it.
    exchange().begin(200, Head{context()}.add_index(watch_->begun_at()).add_raft(context()));
    watch_->resume();
  }

  bool on_event(const Event& /*event*/, const SharedBytes& text) override {
    const Ptr self{this};
    exchange().write(std::string{text.view()});
    if (request_.is_stream) return exchange().unsent_bytes() < net::Exchange::kBacklogBytes;
    end_watch();
    return true;
  }
  void on_lost() override {
    const Ptr self{this};
    end_watch();
  }
  // An answer that ends as it should, but has no event, would be an error to clients.
  void cut_off() override {
    const Ptr self{this};
    watch_.reset();
    exchange().reset(net::ResetCode::cancel);
  }

  // The last answer may end this call: who calls holds a Ptr.
  void end_watch() {
    watch_.reset();
    exchange().finish({});
  }

  std::string method_;
  std::string path_;
  std::string query_;
  Result<bool> has_form_;
  Credentials credentials_;
  KeyRequest request_;
  std::unique_ptr<keyspace::Watch> watch_;
};

bool is_known(std::string_view method) {
  return method == "GET" || method == "HEAD" || method == "DELETE" || may_have_form(method);
}

}  // namespace

net::ResponderPtr open_keys(Context& context, const net::RequestHead& head, std::string_view path,
                            net::ExchangePtr exchange) {
  if (!is_known(head.method)) return http::open_wrong_method(std::move(exchange), kKeyMethods);
  return new KeyCall{context, head, path, std::move(exchange)};
}

}  // namespace quorate::v2
