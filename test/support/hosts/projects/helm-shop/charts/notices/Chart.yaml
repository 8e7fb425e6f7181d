apiVersion: v2
name: notices
version: 0.3.0
