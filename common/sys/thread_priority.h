// How eagerly the system lets a thread run while others want the processors too.
#pragma once

namespace quorate {

// For a thread that works for a moment at a time while others wait for the result: it runs as soon
// as it has something to do, also when all processors are busy. Systems before Linux 6.12 cannot do
// this: nothing changes there.
void make_this_thread_prompt();

// For long work that clients must not notice: the thread gets a small share of the processors while
// others want them, and all it can use otherwise.
void make_this_thread_modest();

}  // namespace quorate
