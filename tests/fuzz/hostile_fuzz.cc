// All parsers of client data as one target. The first byte of an input says which gets the rest.
#include <array>

#include "common/ensure.h"
#include "common/parse_message.h"
#include "tests/fuzz/message_fuzz.h"
#include "tests/fuzz/server_fuzz.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {

Target hostile_target() {
  print_no_parse_errors();
  const auto check = [](std::string_view input) {
    constexpr std::array kFeeds{feed_frames, feed_json,  feed_put,   feed_command,
                                feed_http1,  feed_http2, feed_http1, feed_http1};
    const auto feed = kFeeds[take_byte(input) % kFeeds.size()];
    ENSURE(feed(input));
    // A finding must replay alone. Also, LeakSanitizer cannot see the pointers in a live index.
    forget_member();
  };
  return {check, with_selectors({frame_corpus(), json_corpus(), put_corpus(), command_corpus(),
                                 http1_corpus(), http2_corpus(), v2_corpus(), route_corpus()})};
}

}  // namespace quorate::fuzz
