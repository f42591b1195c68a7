// How much load a client causes: for the member that picks the busiest clients, and for `top`.
#pragma once

namespace quorate {

// So many bytes weigh as much as one request.
inline constexpr unsigned kBytesPerRequest = 1000;

}  // namespace quorate
