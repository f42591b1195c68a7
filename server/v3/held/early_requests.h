// Requests that arrive while the member is starting. They wait here until it is ready, so that a
// script can start a server and use it in the next line.
#pragma once

#include <functional>

#include <boost/intrusive/list.hpp>

#include "server/net/http.h"

namespace quorate::v3 {

// Thread: main. Outlives the connections.
class EarlyRequests {
 public:
  // Opens a request. It refuses the request while the member is still starting.
  using Open = std::function<net::ResponderPtr(const net::RequestHead&, net::ExchangePtr)>;

  explicit EarlyRequests(Open open);
  ~EarlyRequests();

  // The request is opened before release() if its grpc-timeout passes, if its client abandons it,
  // or if there is no memory to keep it.
  [[nodiscard]] net::ResponderPtr hold(const net::RequestHead& head, net::ExchangePtr exchange);
  // Opens all requests, in the order of their arrival.
  void release();

 private:
  class Request;
  using Hook =
      boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;
  struct Link : Hook {};

  Open open_;
  boost::intrusive::list<Link, boost::intrusive::constant_time_size<false>> waiting_;
};

}  // namespace quorate::v3
