// All parsers of peer data as one target. The first byte of an input says which gets the rest.
#include "tests/fuzz/peer_fuzz.h"

#include <array>

#include "common/ensure.h"
#include "common/parse_message.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {

Target peer_target() {
  print_no_parse_errors();
  const auto check = [](std::string_view input) {
    constexpr std::array kFeeds{feed_stream, feed_peer_port, feed_peer_response,
                                feed_peer_snapshot};
    const auto feed = kFeeds[take_byte(input) % kFeeds.size()];
    ENSURE(feed(input));
  };
  return {check, with_selectors({stream_corpus(), peer_port_corpus(), peer_response_corpus(),
                                 peer_snapshot_corpus()})};
}

}  // namespace quorate::fuzz
