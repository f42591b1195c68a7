// Memory for reading a large file in chunks.
#pragma once

#include <vector>

#include <boost/align/aligned_allocator.hpp>

namespace quorate {

// It begins at a cache line. A large block of malloc() can begin 16 bytes into a page, and on AMD's
// Zen 3 the kernel copies a file's pages to such an address five times slower.
using ReadBuffer = std::vector<char, boost::alignment::aligned_allocator<char, 64>>;

}  // namespace quorate
