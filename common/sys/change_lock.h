// Lets other threads read an object that only its owning thread changes.
#pragma once

#include <cstddef>
#include <pthread.h>

#include "common/ensure.h"

namespace quorate {

// The owner takes a std::lock_guard for each change, and may nest them. It reads without the lock.
// Other threads take a std::shared_lock. Unlike with std::shared_mutex, readers that overlap cannot
// keep the owner waiting.
class ChangeLock {
 public:
  ChangeLock() = default;
  ~ChangeLock() { pthread_rwlock_destroy(&lock_); }
  ChangeLock(const ChangeLock&) = delete;
  ChangeLock& operator=(const ChangeLock&) = delete;

  void lock() {
    if (depth_++ == 0) ENSURE(pthread_rwlock_wrlock(&lock_) == 0);
  }
  void unlock() {
    if (--depth_ == 0) pthread_rwlock_unlock(&lock_);
  }
  void lock_shared() { ENSURE(pthread_rwlock_rdlock(&lock_) == 0); }
  void unlock_shared() { pthread_rwlock_unlock(&lock_); }

 private:
  pthread_rwlock_t lock_ = PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
  std::size_t depth_ = 0;  // the owner's
};

}  // namespace quorate
