// Fuzz targets that send arbitrary bytes to a whole member, over an in-memory connection.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::fuzz {

// The bytes of one connection. The first byte chooses the chunk size; if that byte is odd, the
// client reads no responses. After the connection closes, the member must hold nothing for it and
// must still serve a valid request.
bool feed_http1(std::string_view bytes);
bool feed_http2(std::string_view bytes);
// Until this call, inputs may share a member and its keys.
void forget_member();

std::vector<std::string> http1_corpus();
std::vector<std::string> http2_corpus();
// One short request each, for feed_http1().
std::vector<std::string> route_corpus();
std::vector<std::string> v2_corpus();  // for feed_http1

}  // namespace quorate::fuzz
