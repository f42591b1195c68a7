// ENSURE checks an invariant of the program. It is on in every build, because going on after a
// broken invariant could lose data. A failed check prints the condition and aborts.
#pragma once

namespace quorate {

[[noreturn]] void ensure_failed(const char* condition, const char* file, int line);

// ensure_failed() calls the hook before it aborts, to print the state of objects. There is one hook
// at a time; DumpOnFailure and tests set it. Null = nothing to print.
using DumpHook = void (*)();
void set_ensure_dump_hook(DumpHook hook);

}  // namespace quorate

#define ENSURE(condition)                                       \
  do {                                                          \
    if (!(condition)) [[unlikely]] {                            \
      ::quorate::ensure_failed(#condition, __FILE__, __LINE__); \
    }                                                           \
  } while (false)
