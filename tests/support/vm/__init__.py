"""A virtual machine with Debian's kernel, in qemu under emulation. It needs neither KVM nor root.

    network.py   the namespace in which the test and the machine see each other
    image.py     the kernel, the initrd and the root disk
    machine.py   qemu: boot, save, resume, kill
    process.py   a command inside the machine
"""
