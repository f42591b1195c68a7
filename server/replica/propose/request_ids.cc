#include "server/replica/propose/request_ids.h"

namespace quorate::replica {

// The counter begins in the lower half of its range, so it never reaches the member's bits.
RequestIds::RequestIds(MemberId member, std::uint64_t random)
    : last_{(member.value() & 0xffff) << 48 | random >> 17} {}

}  // namespace quorate::replica
