// A value or an Error, for every failure that a peer, a client or a file can cause.
//
// This is a small std::expected, which C++20 lacks. boost::system::result instantiates a variant
// for each type, and that made up a third of the functions in some translation units.
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

#include "common/ensure.h"
#include "common/error.h"

namespace quorate {

// Converts from T and from E. A default Result holds a default T, so `return {}` means success.
template <class T, class E = Error>
class [[nodiscard]] Result {
  struct Nothing {
    friend bool operator==(Nothing, Nothing) = default;
  };
  using Value = std::conditional_t<std::is_void_v<T>, Nothing, T>;

 public:
  Result() requires std::is_default_constructible_v<Value> : value_{}, has_value_{true} {}

  template <class From = Value>
  requires(!std::is_same_v<std::remove_cvref_t<From>, Result> &&
           std::is_convertible_v<From, Value> && !std::is_constructible_v<E, From>)
      Result(From&& value)
      : value_(std::forward<From>(value)), has_value_{true} {}

  Result(const E& error) : error_(error), has_value_{false} {}
  Result(E&& error) : error_(std::move(error)), has_value_{false} {}

  Result(const Result& other) requires std::is_copy_constructible_v<Value>
      : has_value_{other.has_value_} {
    if (has_value_) {
      ::new (static_cast<void*>(std::addressof(value_))) Value(other.value_);
    } else {
      ::new (static_cast<void*>(&error_)) E(other.error_);
    }
  }
  Result(Result&& other) noexcept { take(other); }

  // By value, because the source may be a part of this result.
  Result& operator=(Result other) noexcept {
    destroy();
    take(other);
    return *this;
  }

  ~Result() { destroy(); }

  [[nodiscard]] bool has_value() const { return has_value_; }
  [[nodiscard]] bool has_error() const { return !has_value_; }
  explicit operator bool() const { return has_value_; }

  // Requires: it holds a value.
  Value& value() & { return checked(*this); }
  const Value& value() const& { return checked(*this); }
  Value value() && { return std::move(checked(*this)); }
  Value& operator*() & { return checked(*this); }
  const Value& operator*() const& { return checked(*this); }
  Value operator*() && { return std::move(checked(*this)); }
  Value* operator->() { return std::addressof(checked(*this)); }
  const Value* operator->() const { return std::addressof(checked(*this)); }

  // A default E if it holds a value.
  [[nodiscard]] E error() const& { return has_value_ ? E{} : error_; }
  [[nodiscard]] E error() && { return has_value_ ? E{} : std::move(error_); }

  friend bool operator==(const Result& a, const Result& b) {
    if (a.has_value_ != b.has_value_) return false;
    return a.has_value_ ? a.value_ == b.value_ : a.error_ == b.error_;
  }

 private:
  template <class Self>
  static auto& checked(Self& self) {
    if (!self.has_value_) [[unlikely]] {
      if constexpr (std::is_same_v<E, Error>) {
        ensure_failed(self.error_.message.c_str(), __FILE__, __LINE__);
      }
      ensure_failed("the result holds a value", __FILE__, __LINE__);
    }
    return self.value_;
  }

  void take(Result& other) {
    has_value_ = other.has_value_;
    if (has_value_) {
      ::new (static_cast<void*>(std::addressof(value_))) Value(std::move(other.value_));
    } else {
      ::new (static_cast<void*>(&error_)) E(std::move(other.error_));
    }
  }

  void destroy() {
    if (has_value_) {
      value_.~Value();
    } else {
      error_.~E();
    }
  }

  union {
    Value value_;
    E error_;
  };
  bool has_value_;
};

using Status = Result<void>;

}  // namespace quorate
