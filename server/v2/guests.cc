#include "server/v2/guests.h"

#include <utility>

#include "server/v2/body_call.h"
#include "server/v2/respond.h"
#include "server/v2store/auth/guests.h"

namespace quorate::v2 {
namespace {

class GuestHandler final : public BodyCall {
 public:
  GuestHandler(Context& context, const net::RequestHead& head, net::ExchangePtr exchange,
               Callback<void(net::Exchange&)> respond)
      : BodyCall{context, std::move(exchange), 0},
        credentials_{head, audit()},
        respond_{std::move(respond)} {}

 private:
  void serve(Body /*body*/) override {
    require_login_if_closed(
        context(), credentials_, &exchange(),
        [self = boost::intrusive_ptr{this}] { self->respond_(self->exchange()); });
  }

  Credentials credentials_;
  Callback<void(net::Exchange&)> respond_;
};

}  // namespace

bool serves_guests(const Context& context) {
  return !context.has_v3_authentication() || context.is_asked_for;
}

bool may_lag(const Context& context) {
  return context.replica.state().members().size() > 1;
}

bool may_have_missed_closing(const Context& context) {
  return !context.is_asked_for && !context.has_v3_authentication() && may_lag(context);
}

void require_login_if_closed(Context& context, const Credentials& credentials,
                             net::ExchangePtr exchange, Callback<void()> serve) {
  if (serves_guests(context)) return serve_anybody(context, credentials, std::move(serve));
  log_in(context, credentials,
         [&context, exchange = std::move(exchange),
          serve = std::move(serve)](const Login& login) mutable {
           if (!login) return respond_busy(context, *exchange, login.error());
           if (*login && !(*login)->is_guest()) return serve();
           refuse(*exchange, 401, kClosedToGuests);
         });
}

net::ResponderPtr open_guest_handler(Context& context, const net::RequestHead& head,
                                     net::ExchangePtr exchange,
                                     Callback<void(net::Exchange&)> respond) {
  return new GuestHandler{context, head, std::move(exchange), std::move(respond)};
}

void warn_of_guests(Context& context, const Log& log) {
  const bool is_on = context.has_v3_authentication();
  const bool was_on = std::exchange(context.had_v3_authentication, is_on);
  if (!is_on || was_on || !serves_guests(context)) return;
  const char* const advice = v2store::has_authentication(context.v2_store())
                                 ? "keep the v2 role guest without permissions"
                                 : "enable v2 authentication";
  log.warn(
      "v3 authentication does not cover the v2 API (/v2), which serves clients without credentials",
      {{"reason", "--enable-v2 is given"},
       {"advice", std::string{advice} + ", or start the server without --enable-v2"}});
}

}  // namespace quorate::v2
