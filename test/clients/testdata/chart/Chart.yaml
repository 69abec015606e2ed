apiVersion: v2
name: shop
description: A small chart with hooks, a test, and a value that upgrades change.
version: 0.1.0
appVersion: "1"
