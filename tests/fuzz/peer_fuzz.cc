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
    constexpr std::array kFeeds{feed_stream, feed_peer_port, feed_peer_response, feed_peer_snapshot,
                                feed_peer_body};
    const auto feed = kFeeds[take_byte(input) % kFeeds.size()];
    ENSURE(feed(input));
  };
  // libFuzzer runs all seeds at each start, and these are slow.
  const auto some = [](std::vector<std::string> corpus) {
    corpus.resize(corpus.size() / 4);
    return corpus;
  };
  return {check,
          with_selectors({some(stream_corpus()), some(peer_port_corpus()), peer_response_corpus(),
                          peer_snapshot_corpus(), peer_body_corpus()})};
}

}  // namespace quorate::fuzz
