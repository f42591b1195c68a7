// An HTTP/1.1 session has three states, which change independently: a response may be complete
// before its request is.
//
//   request     idle --first byte--> begun <--hold_body()--> held
//                ^                    | '------take_over()--> raw <--hold_body()--> raw_held
//                '---next request-----'
//
//   response    pending --response_may_last()--> lasting --begin(), take_over()--> streaming
//                ^                                                                     |
//                '--next request-- complete <--respond(), finish(), reset(), a refusal-'
//
//   connection  open --no keep-alive, drain()--> last_request --its response--> closing
//                                                     over <--the output has left--'
//
// The response and the connection may skip states. The next request begins once the parser is done
// and the response is complete, unless the connection is closing.
#pragma once

#include <cstdint>

namespace quorate::net {

enum class RequestState : std::uint8_t {
  idle,   // no byte of it has arrived
  begun,  // the parser knows how much has arrived
  held,   // see Exchange::hold_body()
  raw,    // the input is no longer HTTP
  raw_held,
};

enum class ResponseState : std::uint8_t {
  pending,    // nothing of it was written
  lasting,    // the same, and it may take any time
  streaming,  // it is written in chunks, and may have no end
  complete,   // all of it was written, but may be unsent
};

enum class ConnectionState : std::uint8_t {
  open,
  last_request,  // the next response says "Connection: close"
  closing,       // no further request; ends when the output has left
  over,
};

}  // namespace quorate::net
